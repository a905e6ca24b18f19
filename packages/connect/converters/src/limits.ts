/** The limits of converters and transforms. */

/** The schemas or topics that one converter or transform remembers. With more, it forgets the oldest and prepares it again if needed. */
export const cachedEntriesMax = 1_000;

/** The scale of a decimal, and its exponent, in both directions. A record with a larger one fails. */
export const decimalScaleMax = 16_383;
/** The JSON of structs is written into slabs of this size. A larger struct gets a slab of its own. */
export const outputSlabBytes: number = 64 * 1024;
/** A field keeps the JSON of a repeated value up to this size, a multiple of 4. A longer one is written each time. */
export const repeatedBytesMax = 96;
