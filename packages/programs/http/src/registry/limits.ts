/** The limits of requests to the schema registry. */

/** Characters of the name of a reference. Above: error 42201. */
export const referenceNameCharsMax = 1_024;
/** Schemas in one response of `GET /schemas`, as in Confluent's registry. `offset` selects the next ones. */
export const schemasPerListMax = 1_000;
