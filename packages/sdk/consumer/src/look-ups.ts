/** Questions about the metadata and the positions of partitions. */
import {
  errorOfItem,
  InvalidStateError,
  type MetadataView,
  RequestFailedError,
  TimedOutError,
} from '@ottla/client-core';
import type { ConsumerParts } from './consumer-parts.ts';
import type { Ownership } from './ownership/ownership.ts';
import type { TopicPartition } from './record.ts';

/** Requests the partitions of a topic. Rejects if there is no such topic. */
export async function partitionsOf(metadata: MetadataView, topic: string): Promise<TopicPartition[]> {
  metadata.want([topic]);
  await metadata.refresh();
  const known = metadata.topic(topic);
  if (known !== undefined) return known.partitions.map(({ partition }) => ({ topic, partition }));
  const problem = metadata.view.problems.get(topic);
  if (problem !== undefined) throw errorOfItem(problem, `topic ${topic}`);
  throw new RequestFailedError(`topic ${topic}: the cluster returned nothing about it`, { retriable: true });
}

/** Waits for the position of a partition, and looks it up if the partition has none. */
export async function findPosition(
  owner: Ownership,
  parts: Omit<ConsumerParts<unknown, unknown>, 'source'>,
  timeoutMs: number,
): Promise<number> {
  const { topic, partition, state } = owner;
  if (owner.phase === 'restoring') await restored(owner, parts, timeoutMs);
  for (let rule = state.startAt; rule !== undefined; rule = state.startAt) {
    if (!owner.isOwned) throw new InvalidStateError(`${topic}-${partition} is not assigned any more`);
    const kind = rule === 'policy' ? parts.settings.autoOffsetReset : rule;
    if (kind === 'none')
      throw new InvalidStateError(`${topic}-${partition} has no position and autoOffsetReset is none; seek to one`);
    const [response] = await Promise.all(parts.offsets.each([{ topic, partition, at: { kind } }], timeoutMs));
    if (response === undefined || state.startAt !== rule || owner.phase === 'ended') continue;
    state.setPosition(response.offset, undefined, response.leaderEpoch);
    parts.lookedUp(owner, rule);
    parts.changed();
  }
  return state.reader.position;
}

/** The committed offset has priority over `autoOffsetReset`. */
async function restored(
  owner: Ownership,
  { connection, conditions }: Pick<ConsumerParts<unknown, unknown>, 'connection' | 'conditions'>,
  timeoutMs: number,
): Promise<void> {
  let isLate = false;
  const limit = connection.platform.timers.after(timeoutMs, () => {
    isLate = true;
    conditions.check();
  });
  await conditions.until(() => isLate || owner.phase !== 'restoring');
  limit.cancel();
  if (owner.phase === 'restoring')
    throw new TimedOutError(
      `the committed offset of ${owner.topic}-${owner.partition} is unknown after ${timeoutMs} ms`,
    );
}
