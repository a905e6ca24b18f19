/**
 * Raft Figure 3, Log Matching: if two logs contain an entry with the same index and term, they are identical in all
 * entries up to it. By induction it is enough to compare the entry and the term of the previous one.
 */
import { entryText } from '../hosts/message-text.ts';
import { type Invariant, violated } from './invariant.ts';

export function logMatching(): Invariant {
  const entryTexts = new Map<string, string>();
  return {
    took: (host, { write }) => {
      const first = write?.entries[0];
      if (write === undefined || first === undefined) return;
      const { entries, snapshot } = host.disk.written;
      const start = entries[0]?.index ?? 1;
      const base = write.install ?? snapshot;
      let previous =
        write.install === undefined && first.index - 1 >= start ? entries[first.index - 1 - start]?.term : undefined;
      if (first.index - 1 === base.index) previous = base.term;
      for (const entry of write.entries) {
        const text = `${previous ?? '?'} ${entryText(entry)}`;
        const entryId = `${entry.index} in term ${entry.term}`;
        const other = entryTexts.get(entryId);
        if (previous !== undefined && other !== undefined && other !== text)
          violated('log-matching', `entry ${entryId} is "${other}" in one log and "${text}" in that of ${host.id}`);
        if (previous !== undefined) entryTexts.set(entryId, text);
        previous = entry.term;
      }
    },
  };
}
