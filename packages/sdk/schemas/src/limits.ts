/** The limits of the registry client and the serializers. */

/** The schemas that one serializer keeps for reading, and the topics for writing. The oldest one is dropped, and loaded again if needed. */
export const cachedSchemasMax = 10_000;

/** For this long, records with an id that the registry does not know are refused without a further request. */
export const unknownSchemaKeptMs = 10_000;
