/** The limits of schemas. Beyond each, a schema is refused with `SCHEMA_TOO_COMPLEX`, unless its comment states otherwise. */

/** Characters in one schema. A schema that exceeds this limit, or any of the following limits, is rejected. */
export const schemaLengthMax: number = 1024 * 1024;

/** Total characters in a schema and all the schemas that it references. */
export const referencedLengthMax: number = 4 * 1024 * 1024;

/** Schemas that one schema references, directly or indirectly. */
export const referencesMax = 1_000;

/** Levels of nested brackets in an Avro or JSON schema. Nesting one Avro record inside another uses three levels. */
export const nestingDepthMax = 200;

/** Levels of types, references and imports that one check follows. */
export const walkDepthMax = 400;

/** Steps allowed for parsing one schema or comparing two. A step visits one type or field. */
export const walkStepsMax = 500_000;

/** The incompatibilities that one check reports. Further ones are left out. */
export const incompatibilitiesMax = 100;

/** Characters in a name, including its namespace. The full name is repeated wherever the type is used. */
export const nameLengthMax = 1_000;

/** Levels of nested messages in a Protobuf file or in an option value. `protoc` allows 31. */
export const protobufDepthMax = 40;

/** The characters of a key of `patternProperties` that a comparison runs. A longer one counts as matching every name. */
export const patternLengthMax = 1_000;

/** The characters of a path or reason in a message. A longer one loses its middle. */
export const sentenceLengthMax = 500;

/** The branches of an Avro union that a comparison tries one by one. In a larger union, it tries those with a matching name. */
export const branchesTriedMax = 16;
