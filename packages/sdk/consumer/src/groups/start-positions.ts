/** Where a group begins to read partitions. */
import type { Timer } from '@ottla/base';
import type { Connection } from '@ottla/client-core';
import type { OffsetFinder } from '../fetching/offset-finder.ts';
import { startLookUpMsMax } from '../limits.ts';
import type { ConsumerSettings } from '../options.ts';
import type { Ownership, Start } from '../ownership/ownership.ts';
import type { CoordinatorCalls } from './coordinator-calls.ts';

interface StartParts {
  readonly connection: Connection;
  readonly coordinator: CoordinatorCalls;
  readonly offsets: OffsetFinder;
  readonly settings: ConsumerSettings;
}

/**
 * Finds the starts, and reports them to the ownerships. `isNew`: the partition did not exist when the group began to read the topic, so no
 * record may be skipped.
 */
export async function restorePositions(
  { connection, coordinator, offsets, settings }: StartParts,
  owners: readonly Ownership[],
  isNew: (owner: Ownership) => boolean,
): Promise<void> {
  const timeoutMs = settings.requestTimeoutMs;
  const committed = await coordinator.fetch(owners, timeoutMs);
  let limit: Timer | undefined;
  // A leader that does not respond must not delay the partitions of the others.
  const late = new Promise<undefined>((resolve) => {
    limit = connection.platform.timers.after(startLookUpMsMax, () => resolve(undefined));
  });
  const startOf = async (owner: Ownership, index: number): Promise<Start> => {
    const known = committed[index];
    if (known !== undefined) return { kind: 'committed', offset: known.offset, leaderEpoch: known.leaderEpoch };
    const { topic, partition } = owner;
    const rule = isNew(owner) ? 'earliest' : 'policy';
    // The start is looked up now and then committed, also if the partition has no records. Otherwise, a later member that begins with the
    // latest records would skip those that are written meanwhile.
    const kind = rule === 'earliest' ? rule : settings.autoOffsetReset;
    const [starting] = kind === 'none' ? [] : offsets.each([{ topic, partition, at: { kind } }], timeoutMs);
    const found = await Promise.race([starting?.catch(() => undefined), late]);
    if (found === undefined) return { kind: 'unknown', rule };
    return { kind: 'lookedUp', offset: found.offset, leaderEpoch: found.leaderEpoch };
  };
  await Promise.all(owners.map(async (owner, index) => owner.restored(await startOf(owner, index))));
  limit?.cancel();
}
