/** The limits of schemas. Beyond each, a schema is refused with `SCHEMA_TOO_COMPLEX`, unless its comment says otherwise. */

/** The characters of one schema. A schema beyond this limit or one of the following is rejected. */
export const schemaLengthMax: number = 1024 * 1024;

/** The characters of a schema and all schemas that it references. */
export const referencedLengthMax: number = 4 * 1024 * 1024;

/** The schemas that one schema references, also indirectly. */
export const referencesMax = 1_000;

/** Levels of brackets in an Avro or JSON schema. An Avro record inside a record needs three. */
export const nestingDepthMax = 200;

/** Levels of types, references and imports that one check follows. */
export const walkDepthMax = 400;

/** The steps to parse one schema or to compare two. A step visits one type or field. */
export const walkStepsMax = 500_000;

/** The incompatibilities that one check reports. Further ones are left out. */
export const incompatibilitiesMax = 100;

/** The characters of a name with its namespace. Each use of a type repeats them. */
export const nameLengthMax = 1_000;

/** Levels of messages in a Protobuf file, and in the value of an option. `protoc` allows 31. */
export const protobufDepthMax = 40;

/** The characters of a key of `patternProperties` that a comparison runs. A longer one counts as matching every name. */
export const patternLengthMax = 1_000;

/** The characters of a path or reason in a message. A longer one loses its middle. */
export const sentenceLengthMax = 500;

/** The branches of an Avro union that a comparison tries one by one. In a larger union, it tries those with a matching name. */
export const branchesTriedMax = 16;
