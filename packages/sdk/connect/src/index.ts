/** The API for authors of connectors and transforms. */
export {};
