/** The version that nodes and tools report. A test compares the manifest of the package and the label of the image with it. */
export const ottlaVersion = '0.11.0';
