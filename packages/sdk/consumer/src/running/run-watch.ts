/** Notices handlers that hang. One partition can freeze while the others keep the member in its group. */
import type { Timer } from '@ottla/base';
import type { ConsumerParts } from '../consumer-parts.ts';
import { maxPollIntervalMsDefault, runWatchMs, slowHandlerShare } from '../limits.ts';
import { identity } from '../ownership/assignment.ts';
import { positionOf } from './failures.ts';
import type { Call } from './work-queues.ts';

type Parts = Pick<ConsumerParts<unknown, unknown>, 'connection' | 'settings' | 'assignment' | 'offsets'>;

/** `calls` has the running calls. Returns the function that ends the watch. */
export function watchRun(parts: Parts, calls: readonly Call<unknown, unknown>[]): () => void {
  const { clock, timers, logger } = parts.connection.platform;
  const { groupId: group, maxPollIntervalMs = maxPollIntervalMsDefault } = parts.settings.group ?? {};
  const slowMs = maxPollIntervalMs * slowHandlerShare;
  const reported = new WeakSet<Call<unknown, unknown>>();
  const check = (): void => {
    timer = timers.after(Math.min(runWatchMs, slowMs), check);
    for (const call of calls) {
      const forMs = Math.round(clock.monotonicMs() - call.startMs);
      if (forMs < slowMs || reported.has(call)) continue;
      reported.add(call);
      logger.warn('consumer.record.slow', {
        group,
        ...positionOf(call),
        records: call.size,
        forMs,
        advice:
          'the handler has not finished, so later records wait and are not committed; give its calls a timeout, or raise maxPollIntervalMs if it needs this long',
      });
    }
    refreshEnds(parts);
  };
  let timer: Timer = timers.after(Math.min(runWatchMs, slowMs), check);
  return () => timer.cancel();
}

/** Looks up the end offsets that no fetch reports. A stuck partition has a full buffer and is not fetched, so its lag would freeze. */
function refreshEnds({ assignment, offsets }: Parts): void {
  const stuck = assignment.assigned.filter(({ state }) => state.request === undefined || state.readableEndOffset < 0);
  if (stuck.length === 0) return;
  const questions = stuck.map((owner) => ({ ...identity(owner), at: 'latest' as const }));
  const ends = offsets.offsets(questions, runWatchMs);
  for (const [index, { state }] of stuck.entries())
    ends[index]
      ?.then((end) => {
        state.readableEndOffset = Math.max(state.readableEndOffset, end?.offset ?? -1);
      })
      // The last known end stays until the next check.
      .catch(() => undefined);
}
