/** The runtime and the REST API of Connect. */
export {};
