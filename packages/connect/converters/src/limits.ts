/** The limits of converters and transforms. */

/** The schemas or topics that one converter or transform remembers. With more, it forgets the oldest and prepares it again if needed. */
export const cachedEntriesMax = 1_000;

/** The scale of a decimal, and its exponent, in both directions. A record with a larger one fails. */
export const decimalScaleMax = 16_383;
