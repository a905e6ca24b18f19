/**
 * Notices a restored server, by searching for the last event that the source has published.
 *
 * Resuming does not reveal a restore. The token of an idle stream is only a time, which a restored server accepts. The token of a lost
 * event is rejected only when the next event arrives, and until then the server hands out idle tokens.
 */
import type { JsonObject, SourceContext } from '@ottla/connect';
import type { Capture } from './capture.ts';
import { type Connection, codeOf } from './client.ts';
import type { Change } from './events.ts';
import { serverWaitMs } from './limits.ts';

/** The cluster time of an event, and the `capture.target` of its stream. */
export type LastEvent = {
  readonly target: string;
  readonly sec: number;
  readonly ord: number;
};

/** The oplog starts after the event, or within its transaction: `ChangeStreamHistoryLost`, `ChangeStreamFatalError`, `IncompleteTransactionHistory`. */
const expiredCodes: readonly unknown[] = [286, 280, 217];

/** The last event in a stored offset. Null before the first event, and in offsets of 0.7.0. */
export function lastEventOf(stored: JsonObject): LastEvent | null {
  const { target, sec, ord } = (stored['last_event'] ?? {}) as JsonObject;
  return typeof target === 'string' && typeof sec === 'number' && typeof ord === 'number' ? { target, sec, ord } : null;
}

/** True only if the oplog covers the time of the event, and has no event at that time. */
export async function isEventLost(
  event: LastEvent | null,
  { capture, connection, context }: { capture: Capture; connection: Connection; context: SourceContext },
): Promise<boolean> {
  // The stream of another target may not include the event.
  if (event === null || event.target !== capture.target) return false;
  const { msg } = await connection.client.db('admin').command({ hello: 1 });
  // `isdbgrid` means a sharded cluster. It also loses events when a shard is removed, so a missing event proves nothing.
  if (msg === 'isdbgrid') return false;
  const time = new connection.driver.Timestamp({ t: event.sec, i: event.ord });
  const stream = capture.watchTimes(connection.client, time);
  const deadlineMs = context.clock.monotonicMs() + serverWaitMs;
  try {
    // An empty response proves nothing by itself: a new primary may not know yet that the event is committed.
    do {
      const first = await stream.tryNext();
      if (first !== null) return first.clusterTime.greaterThan(time);
      if (timeOf(stream.resumeToken as Change['_id'] | null) > time.toBigInt()) return true;
    } while (context.clock.monotonicMs() < deadlineMs);
  } catch (thrown) {
    if (expiredCodes.includes(codeOf(thrown))) return false;
    throw thrown;
  } finally {
    await stream.close();
  }
  throw new Error(
    "MongoDB's change stream has not reached the time of the last published change. Check the server's clock, and that a majority of the replica set is running.",
  );
}

/** A token starts with one byte for the type, and eight for the cluster time. */
function timeOf(token: Change['_id'] | null): bigint {
  return token === null ? 0n : BigInt(`0x${token._data.slice(2, 18)}`);
}
