/** Checks that all replicas of a partition have the same committed batches, with the same leader epochs. */
import { releaseAll } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { batchBaseOffset, batchCrc, batchEndOffset, batchLeaderEpoch, forEachBatch } from '@ottla/record-batch';
import { logOn } from '../replicas.ts';
import type { ClusterView } from './cluster-invariant.ts';

/** Reads the committed part of every replica, and reports the first difference of each. */
export async function compareReplicas({ members, states, keys, report }: ClusterView): Promise<void> {
  for (const key of keys()) {
    const replicas = states.of(key)?.replicas ?? [];
    const holders = members.filter(({ id }) => replicas.some((replica) => replica === id));
    let first: readonly string[] | undefined;
    for (const member of holders) {
      const log = logOn(member, key);
      if (log === undefined) {
        report('equal-replicas', `${member.host} has no log of ${key}`);
        continue;
      }
      const batches = await committedBatches(log, startOf(holders.map((holder) => logOn(holder, key))));
      first ??= batches;
      const at = Array.from(first, (batch, index) => batch === batches[index]).indexOf(false);
      if (at < 0 && batches.length === first.length) continue;
      const index = at < 0 ? first.length : at;
      const message = `${key}: ${holders[0]?.host} has ${first[index]}, and ${member.host} has ${batches[index]}`;
      report('equal-replicas', message);
    }
  }
}

/** The first offset that all replicas have. They delete old records at different times. */
function startOf(logs: readonly (PartitionLog | undefined)[]): number {
  return Math.max(...logs.map((log) => log?.startOffset ?? 0));
}

/** One text for each batch from `from` to the high watermark. */
async function committedBatches(log: PartitionLog, from: number): Promise<readonly string[]> {
  const batches: string[] = [];
  for (let startOffset = from; startOffset < log.highWatermark;) {
    const read = await log.read({
      startOffset: startOffset as typeof log.startOffset,
      endOffsetMax: log.highWatermark,
      bytesMax: 1_000_000,
      minOneBatch: true,
      readAhead: false,
    });
    if (read.kind !== 'batches' || read.nextOffset === startOffset)
      return [...batches, `${read.kind} at ${startOffset}`];
    for (const chunk of read.chunks) forEachBatch(chunk, (at) => void batches.push(textOf(chunk, at)));
    releaseAll(read.bufferRefs);
    startOffset = read.nextOffset;
  }
  return batches;
}

function textOf(bytes: Uint8Array, at: number): string {
  const offsets = `${batchBaseOffset(bytes, at)}-${batchEndOffset(bytes, at)}`;
  return `${offsets} of epoch ${batchLeaderEpoch(bytes, at)} with checksum ${batchCrc(bytes, at)}`;
}
