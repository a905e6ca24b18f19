/** Aggregations in windows whose bounds come from the records: sliding windows and sessions. Both bounds belong to a window. */
import { sizedKeyAt, timeAt, timeChars, timeId } from '../encoding/ids.ts';
import { segmentMsMin } from '../limits.ts';
import type { Entry } from '../state/store.ts';
import { Timeline, timelineId, timeOf } from '../state/timeline.ts';
import { resultOf } from './flows.ts';
import { storeResult, type WindowKey, type WindowKind, type WindowOperator, type WindowParts } from './windows.ts';

/** The segments of the timeline of these windows. */
export function segmentMsOf({ sizeMs }: { readonly sizeMs: number }): number {
  return Math.max(4 * sizeMs, segmentMsMin);
}

/** The window of an id. A sliding window is stored at its start. A session is stored at its end, with its start as suffix. */
export function windowOf(id: string, kind: string, sizeMs: number): WindowKey & { readonly key: string } {
  const key = sizedKeyAt(id, timeChars);
  const timeMs = timeOf(id, key);
  return kind === 'sliding'
    ? { key, start: timeMs, end: timeMs + sizeMs }
    : { key, start: timeAt(id, id.length - timeChars), end: timeMs };
}

/**
 * There is a window for each distinct set of records within the size: one ends at each record, and one begins behind each record that has
 * a successor within it. The time of an entry is that of its latest record.
 */
export const slidingWindows: WindowKind = {
  idOf: (windows, packedKey, { start }) => timelineId(segmentMsOf(windows), packedKey, start),
  closesAt: ({ graceMs }, { end }) => end + graceMs + 1,
  create: (parts) => {
    const { spec, store, windows, aggregation, forward, sendsOld } = parts;
    const { sizeMs, graceMs, isFinal } = windows;
    const timeline = new Timeline(store, segmentMsOf(windows));
    return {
      closedAt: (timestamp) => timestamp + sizeMs + graceMs + 1,
      resultsFrom: isFinal ? (timeMs) => timeMs - graceMs - sizeMs : undefined,
      ...closer(parts, timeline, 3 * sizeMs + 1),
      add: (key, value, timestamp) => {
        const openFrom = store.timeMs - graceMs - sizeMs;
        if (timestamp < openFrom) return false;
        const packedKey = spec.key.pack(key);
        const write = (start: number, result: unknown, time: number, old: unknown): void => {
          const id = timeline.idOf(packedKey, start);
          if (isFinal && store.get(id) === undefined) store.schedule(start + sizeMs + graceMs + 1, id);
          storeResult(store, id, result, { value, time, overlaps: true });
          if (!isFinal) forward({ key, start, end: start + sizeMs }, result, time, old);
        };
        let isAdded = false;
        const update = (start: number, current: unknown, time: number, stored: Entry | undefined): void => {
          if (start < openFrom) return;
          isAdded = true;
          const old = sendsOld ? (stored?.value ?? null) : null;
          write(start, resultOf(aggregation.add(key, value, current)), Math.max(time, timestamp), old);
        };
        const near = timeline
          .between(packedKey, timestamp - 2 * sizeMs, timestamp + 1)
          .map((entry) => ({ entry, start: timeOf(entry.id, packedKey), time: entry.timestamp }));
        const has = (start: number): boolean => near.some((window) => window.start === start);
        const ownStart = timestamp - sizeMs;
        const containing = near.filter(({ start }) => start >= ownStart && start <= timestamp).reverse();
        // The records behind this one are those of the last window that contains it.
        const [last] = containing;
        const needsNext = last !== undefined && last.time > timestamp && !has(timestamp + 1);
        const next = needsNext ? last.entry.value : undefined;
        for (const { entry, start, time } of containing) update(start, entry.own, time, entry);
        const previous = near.findLast(({ start }) => start <= ownStart);
        if (previous?.time === timestamp) return isAdded;
        if (previous !== undefined && previous.time + 1 >= ownStart && !has(previous.time + 1))
          update(previous.time + 1, undefined, timestamp, undefined);
        if (!has(ownStart)) {
          const earlier = previous !== undefined && previous.time >= ownStart ? previous.entry.value : undefined;
          // It may be the window behind the previous record too. Like Kafka Streams, it is then computed and emitted again.
          update(ownStart, earlier, timestamp, store.get(timeline.idOf(packedKey, ownStart)));
        }
        if (needsNext) write(timestamp + 1, next, last.time, null);
        return isAdded;
      },
    };
  },
};

/** A record joins all open sessions within the gap. A session is closed when the time is beyond its end plus gap and grace. */
export const sessionWindows: WindowKind = {
  idOf: (windows, packedKey, { start, end }) => timelineId(segmentMsOf(windows), packedKey, end) + timeId(start),
  closesAt: ({ sizeMs, graceMs }, { end }) => end + sizeMs + graceMs + 1,
  create: (parts) => {
    const { spec, store, windows, aggregation, forward, sendsOld } = parts;
    const { sizeMs: gapMs, graceMs, isFinal } = windows;
    const timeline = new Timeline(store, segmentMsOf(windows));
    const closedAt = (end: number): number => end + gapMs + graceMs + 1;
    // No session is longer than `longestMs`, except those that end by `restoredMs`. That bounds the search for later ones.
    const restoredMs = store.recordTimeMs;
    let longestMs = 0;
    return {
      closedAt,
      // An update deletes the sessions that it merges, each at its own end.
      resultsFrom: (timeMs) => timeMs - gapMs - (isFinal ? graceMs : 0),
      ...closer(parts, timeline, gapMs),
      add: (key, value, timestamp) => {
        const openFrom = store.timeMs - graceMs - gapMs;
        const packedKey = spec.key.pack(key);
        const joined = timeline
          .between(
            packedKey,
            Math.max(timestamp - gapMs, openFrom),
            Math.max(restoredMs, timestamp + gapMs + longestMs),
          )
          .map((entry) => ({ id: entry.id, entry, ...windowOf(entry.id, 'session', gapMs) }))
          .filter(({ start }) => start <= timestamp + gapMs);
        const start = Math.min(timestamp, joined[0]?.start ?? Infinity);
        const end = Math.max(timestamp, joined.at(-1)?.end ?? -1);
        if (end < openFrom) return false;
        longestMs = Math.max(longestMs, end - start);
        let merged: unknown;
        let replaced: unknown = null;
        for (const session of joined) {
          const old = sendsOld ? session.entry.value : null;
          merged = resultOf(aggregation.merge?.(key, session.entry.own, merged)) ?? undefined;
          if (start === end) {
            replaced = old;
            continue;
          }
          store.delete(session.id);
          if (isFinal) store.cancel(closedAt(session.end), session.id);
          else forward({ key, start: session.start, end: session.end }, null, session.end, old);
        }
        const id = timeline.idOf(packedKey, end) + timeId(start);
        const result = resultOf(aggregation.add(key, value, merged));
        storeResult(store, id, result, { value, time: end });
        if (isFinal) store.schedule(closedAt(end), id);
        else forward({ key, start, end }, result, end, replaced);
        return true;
      },
    };
  },
};

/** Emits final results, and deletes windows that are older than `neededMs`, grace and retention. */
function closer(parts: WindowParts, timeline: Timeline, neededMs: number): Pick<WindowOperator, 'close' | 'expire'> {
  const { task, spec, store, windows, forward } = parts;
  const keptMs = neededMs + windows.graceMs + windows.retentionMs;
  const emit = (id: string): void => {
    const entry = store.get(id);
    if (entry === undefined) return;
    const window = windowOf(id, windows.kind, windows.sizeMs);
    task.emitDue(forward, { ...window, key: spec.key.unpack(window.key) }, entry.value, entry.timestamp, null);
  };
  return {
    close: () => {
      if (windows.isFinal) store.takeDue(emit);
    },
    expire: (previousMs) => timeline.expire(previousMs - keptMs, store.timeMs - keptMs),
  };
}
