/** The version that nodes and tools report. A test compares the manifest of the package and the label of the image with it. */
export const ottlaVersion = '0.11.0';

/** The oldest release that runs beside this one, and the highest feature level that it has. */
export const oldestPeer = { version: '0.10.0', level: 15 } as const;
