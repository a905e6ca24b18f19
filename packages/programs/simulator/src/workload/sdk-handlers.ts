/** `run` of the SDK's consumer, with handlers that behave like those of real programs. */
import {
  type Consumer,
  type ConsumerRecord,
  type PartitionPosition,
  type RunOptions,
  WakeupError,
} from '@ottla/consumer';
import type { PollOperation } from '../history/operations.ts';
import type { BaseActor } from './actor.ts';
import { textValue } from './values.ts';

type Text = string | null;

/** Calls `consumer.run`, and stops it after a random time. Rejects if a handler fails. */
export async function runForAWhile(
  actor: BaseActor,
  consumer: Consumer<Text, Text>,
  options: RunOptions<Text, Text>,
): Promise<void> {
  const limit = actor.context.timers.after(actor.random.between(50, 1500), () => consumer.wakeup());
  try {
    await consumer.run(options);
  } catch (thrown) {
    if (!(thrown instanceof WakeupError)) throw thrown;
  } finally {
    limit.cancel();
  }
}

/** Simulates a handler whose first record is `first`. Returns false if it has sought back to that record. Sometimes throws. */
export async function isFinished(
  actor: BaseActor,
  consumer: Consumer<Text, Text>,
  first: PartitionPosition | undefined,
): Promise<boolean> {
  if (first === undefined) return false;
  const { random } = actor;
  const pauses = random.chance(0.02);
  if (pauses) consumer.pause([first]);
  if (pauses || random.chance(0.2)) await actor.pause(random.between(1, 30));
  if (pauses) consumer.resume([first]);
  if (random.chance(0.005)) throw new Error('a handler fails');
  if (!random.chance(0.02)) return true;
  consumer.seek(first, first.offset);
  return false;
}

/** Adds the records that the SDK has returned to the history. */
export function recordPoll(
  actor: BaseActor,
  poll: Pick<PollOperation, 'assignment' | 'key' | 'position' | 'group'>,
  found: readonly ConsumerRecord<Text, Text>[],
): void {
  const records = found.map(({ offset, key, value }) => ({ offset, value: textValue(key ?? '', value ?? '') }));
  // `poll` does not return the bounds of the log. These values turn their checks off.
  const bounds = { logStart: -1, highWatermark: Number.MAX_SAFE_INTEGER };
  actor.context.history.poll({ ...poll, ...bounds, consumer: actor.name, records, finalRead: 0 });
  actor.note(`${poll.key}: ${records.length} from ${records[0]?.offset ?? 0}`);
}
