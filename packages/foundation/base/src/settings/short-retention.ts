/** The rule for a retention whose unit was forgotten. The console has a generated copy of this file, so it imports nothing. */

/** 0 and 1 are in use for "at once", and 1000 is the usual value for emptying a topic. */
const suspiciousMs = { from: 2, to: 999 };

/** The warning for a value such as `retention.ms=365`, which deletes all records although a year was meant. Undefined for other values. */
export function shortRetentionWarning(name: string, text: string): string | undefined {
  if (!name.endsWith('retention.ms') || !/^\+?\d+$/.test(text.trim())) return undefined;
  const ms = Number(text);
  if (ms < suspiciousMs.from || ms > suspiciousMs.to) return undefined;
  return `${name}=${ms} keeps data for only ${ms} milliseconds; write ${ms}d for days, or ${ms}ms if this is intended`;
}
