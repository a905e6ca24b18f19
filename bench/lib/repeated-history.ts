/** Gives the coordinators of a stopped node a long history. A log that repeats all its records ends with the same state. */
import { type PartitionIndex, silentLogger, type TopicId } from '@ottla/base';
import { defaultLogSettings, openLogManager, type PartitionLog } from '@ottla/log';
import { createNodePlatform } from '@ottla/platform-node';
import { BatchField, batchBaseOffset, forEachBatch } from '@ottla/record-batch';
import { createGrpcNetwork } from '@ottla/rpc';

const workerEntry = new URL('../../packages/programs/node/dist/worker-main.js', import.meta.url);
const settings = { ...defaultLogSettings, compacted: true, retentionMs: -1 };

interface History {
  readonly topicIds: readonly string[];
  readonly times: number;
  readonly bytesMax: number;
}

/** Returns the new size of the first partition of each topic. */
export async function repeatHistory(directory: string, history: History): Promise<number[]> {
  const ports = createNodePlatform({ rpc: createGrpcNetwork, workerEntry, logger: silentLogger });
  const manager = await openLogManager({ ports, directory, settingsOf: () => settings });
  try {
    const sizes: number[] = [];
    for (const topicId of history.topicIds) {
      const log = manager.get(topicId as TopicId, 0 as PartitionIndex);
      if (log === undefined) throw new Error(`${directory} has no log of topic ${topicId}`);
      await repeat(log, history);
      sizes.push(log.sizeBytes);
    }
    return sizes;
  } finally {
    await manager.close();
    await ports.workerPool.close();
  }
}

async function repeat(log: PartitionLog, { times, bytesMax }: History): Promise<void> {
  const { startOffset, endOffset, lastEpoch: leaderEpoch } = log;
  const read = await log.read({ startOffset, endOffsetMax: endOffset, bytesMax, minOneBatch: true });
  if (read.kind !== 'batches' || read.nextOffset !== endOffset || log.compactedOffset > 0)
    throw new Error('the records that are to be repeated are not all in one read');
  for (let made = 1; made < times && log.sizeBytes < bytesMax; made += 1) {
    const copy = Buffer.concat(read.chunks);
    forEachBatch(copy, (at) => {
      copy.writeBigInt64BE(BigInt(batchBaseOffset(copy, at) + made * endOffset), at + BatchField.baseOffset);
      copy.writeInt32BE(leaderEpoch, at + BatchField.leaderEpoch);
    });
    const outcome = log.append(copy, { leaderEpoch, origin: 'replica', nowMs: Date.now() });
    if (outcome.kind !== 'appended') throw new Error(`a batch was not appended: ${JSON.stringify(outcome)}`);
    if (made % 100 === 0) await log.sync();
  }
  await log.sync();
  log.noteHighWatermark(log.endOffset);
}
