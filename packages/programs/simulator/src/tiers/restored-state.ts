/** Restores a backup point, and reads what a `read_committed` consumer would find in the `ledger` topic and in its copy. */
import type { PartitionIndex, Platform, TopicId } from '@ottla/base';
import { openLogManager, type PartitionLog } from '@ottla/log';
import { batchBaseOffset, batchIsControl, batchProducerId, forEachBatch, readRecords } from '@ottla/record-batch';
import { type Backup, restoredLogSettings } from '@ottla/tiers';
import { indexOf, topicOf } from '../history/history.ts';
import type { PartitionKey, PolledRecord } from '../history/operations.ts';
import type { FinalState } from '../transactions/history.ts';
import { copiersGroup, copiesTopic, keysOf, ledgerTopic } from '../transactions/topics.ts';

const decoder = new TextDecoder();

export async function restoredState(backup: Backup, id: number, platform: Platform): Promise<FinalState> {
  const open = await backup.open(id);
  const logs = await openLogManager({
    ports: platform,
    directory: `/point-${id}`,
    settingsOf: () => restoredLogSettings,
  });
  try {
    await backup.restore(open, logs, { takesOver: false, freeBytes: Infinity });
    const read = (topic: string, index: number): ReturnType<typeof committedRecords> =>
      committedRecords(logs.get(open.image.topicIds.get(topic) as TopicId, index as PartitionIndex), platform);
    const records = new Map<PartitionKey, PolledRecord[]>();
    for (const key of [...keysOf(ledgerTopic), ...keysOf(copiesTopic)])
      records.set(
        key,
        (await read(topicOf(key), indexOf(key))).map(({ offset, value }) => ({
          offset,
          value: decoder.decode(value ?? undefined),
        })),
      );
    // The key of a committed offset ends with its partition, and its value has the offset after two bytes.
    const copied: number[] = [];
    for (const { key, value } of await read('__consumer_offsets', 0))
      if (key !== null && value !== null && key[1] === 1 && decoder.decode(key).includes(copiersGroup))
        copied[key.at(-1) ?? 0] = new DataView(value.buffer, value.byteOffset).getUint32(6);
    for (const key of keysOf(ledgerTopic)) {
      const end =
        logs.get(open.image.topicIds.get(ledgerTopic) as TopicId, indexOf(key) as PartitionIndex)?.endOffset ?? 0;
      if ((copied[indexOf(key)] ?? 0) > end)
        throw new Error(`the offset ${copied[indexOf(key)]} is ahead of ${key}, which ends at ${end}`);
    }
    return { records, copied };
  } finally {
    await logs.close();
  }
}

interface StoredRecord {
  readonly offset: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
}

export async function committedRecords(
  log: PartitionLog | undefined,
  platform: Pick<Platform, 'compression'>,
): Promise<StoredRecord[]> {
  const records: StoredRecord[] = [];
  if (log === undefined) return records;
  if (log.firstUnstableOffset !== undefined)
    throw new Error(`a transaction is open at offset ${log.firstUnstableOffset}`);
  const aborted = await log.abortedTransactions(log.startOffset, log.endOffset);
  for (let { startOffset } = log; startOffset < log.endOffset;) {
    const read = await log.read({ startOffset, endOffsetMax: log.endOffset, bytesMax: 1e6, minOneBatch: true });
    if (read.kind !== 'batches' || read.bytes === 0) throw new Error(`offset ${startOffset} cannot be read`);
    for (const chunk of read.chunks)
      forEachBatch(chunk, (at) => {
        const [producerId, offset] = [batchProducerId(chunk, at), batchBaseOffset(chunk, at)];
        const isAborted = aborted.some(
          (one) => one.producerId === producerId && one.startOffset <= offset && offset < one.markerOffset,
        );
        if (!isAborted && !batchIsControl(chunk, at)) records.push(...readRecords(chunk, at, platform));
      });
    startOffset = read.nextOffset;
  }
  return records;
}
