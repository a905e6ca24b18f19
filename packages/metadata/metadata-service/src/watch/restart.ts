/**
 * Serves a watch that is new or cannot resume from its revision: returns the complete watched state at one revision, in batches. Images are
 * immutable, so this one is kept until all batches were returned.
 */
import {
  type KeyEvent,
  type LeaderEvent,
  leaderOf,
  listKeys,
  type MetadataImage,
  type WatchBatch,
  type WatchFilter,
} from '@ottla/metadata-core';
import { watchBatchBytesMax, watchBatchEventsMax } from '../limits.ts';
import { bytesOfEvent } from './watch-history.ts';

export interface Restart {
  next(): WatchBatch;
}

export function restartOf(image: MetadataImage, filter: WatchFilter): Restart {
  const prefixes = withoutCovered(filter.prefixes);
  const { revision } = image.coordination;
  let at = 0;
  let after: string | undefined;
  const nextKeys = (): readonly KeyEvent[] => {
    const prefix = prefixes[at];
    if (prefix === undefined) return [];
    const { keys, more } = listKeys(image, { prefix, after, limit: watchBatchEventsMax });
    const events = keys.map((key): KeyEvent => ({ kind: 'put', path: key.path, key, previous: undefined }));
    const count = countWithin(events, watchBatchBytesMax);
    if (more || count < events.length) after = events[count - 1]?.path;
    else {
      at += 1;
      after = undefined;
    }
    return events.slice(0, count);
  };
  return {
    next: () => {
      const keys = nextKeys();
      const more = at < prefixes.length;
      return { revision, restarted: true, more, keys, leaders: more ? [] : leadersOf(image, filter) };
    },
  };
}

/** The number of events, from the first one on, that fit into this number of bytes; at least one if there is any. */
function countWithin(events: readonly KeyEvent[], bytesMax: number): number {
  let bytes = 0;
  const over = events.findIndex((event, index) => {
    bytes += bytesOfEvent(event);
    return index > 0 && bytes > bytesMax;
  });
  return over < 0 ? events.length : over;
}

function leadersOf(image: MetadataImage, { elections }: WatchFilter): readonly LeaderEvent[] {
  return elections.flatMap((election) => {
    const leader = leaderOf(image, election);
    return leader === undefined ? [] : [{ before: undefined, after: leader }];
  });
}

/** Each key is returned once, also if one prefix begins with another. */
function withoutCovered(prefixes: readonly string[]): readonly string[] {
  const all = [...new Set(prefixes)];
  return all.filter((one) => !all.some((other) => other !== one && one.startsWith(other)));
}
