/**
 * Stores a result that is a string above the limit of one record, in slices under a key of its own.
 *
 * A result that nobody uses must not fail its job. For a large object, the handler gets a proxy that throws when it is read. A proxy for a
 * string would give wrong results in silence, because it cannot intercept `typeof` or `===`. So the string itself must come back.
 */
import { stepValueBytesMax } from '../limits.ts';
import type { LongString, LostPart } from './entries.ts';
import type { Journal } from './journal.ts';
import { type KeptResult, unreadablePart } from './kept-results.ts';

/** A character has up to six bytes in JSON. */
const sliceChars = Math.floor(stepValueBytesMax / 6);

const keyOf = (runId: string, { id }: LongString): string => `${runId}/string ${id}`;

/** Does nothing for another result. Each slice has its position, so a repeated call does no harm. */
export async function writeLongString(journal: Journal, runId: string, { lost, text = '' }: KeptResult): Promise<void> {
  const string = unreadablePart(lost)?.string;
  if (string === undefined) return;
  for (let start = 0; start < text.length; start += sliceChars)
    await journal.send(keyOf(runId, string), JSON.stringify([start, text.slice(start, start + sliceChars)]));
}

/** The long strings among the results with these lost parts. */
export function longStringsOf(results: readonly (readonly LostPart[] | undefined)[]): LongString[] {
  return results.flatMap((lost) => unreadablePart(lost)?.string ?? []);
}

/** The texts of these strings, by their ids. A text is missing if its records are incomplete. */
export async function readLongStrings(
  journal: Journal,
  runId: string,
  strings: readonly LongString[],
): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const string of strings) {
    let text = '';
    for await (const { value } of journal.read(keyOf(runId, string))) {
      const [start, slice] = JSON.parse(value) as [number, string];
      if (start === text.length) text += slice;
      if (text.length >= string.chars) break;
    }
    if (text.length === string.chars) texts.set(string.id, text);
  }
  return texts;
}
