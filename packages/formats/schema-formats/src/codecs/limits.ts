/** The limits of values. Beyond each, a value is refused with a `CodecError`. */

/** Levels of records, arrays and maps in one value. */
export const valueDepthMax = 200;

/** The steps for a value of this size. A step creates or checks one field or item, which in Avro may take no byte at all. */
export const valueStepsMax = (bytes: number): number => Math.min(10_000 + 64 * bytes, 16_000_000);

/** The digits of a decimal, and of an integer in JSON. Converting them takes more than linear time. */
export const digitsMax = 1_000;

/** The message indexes in front of a Protobuf message: its levels of nesting in the file. */
export const messageIndexesMax = 100;

/** A larger buffer of the encoder is not kept for the next value. */
export const encoderKeptBytesMax: number = 1024 * 1024;

/** The characters of a pattern in a JSON Schema that RE2 compiles. */
export const patternLengthMax = 2_000;
/** The Unicode properties in a pattern that RE2 cannot run, because each becomes a large table. */
export const patternPropertiesMax = 1_000;
/** The numbers that the match of such a pattern keeps in order to go back. */
export const backtrackingEntriesMax = 8_000_000;
/** Levels of a JSON value that is checked as it is. Above: its text is parsed and checked. */
export const plainDepthMax = 16;
