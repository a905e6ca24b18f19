/** The HTTP routes of a node: Schema Registry and the REST API. */
export {};
