/** Writes the record for one run of a schedule, unless an earlier leader or attempt has. The run is already claimed in the metadata. */
import { nodeCaller } from '@ottla/admission';
import { describeError, ErrorCode, nextTurn, type Offset, releaseAll, wait } from '@ottla/base';
import { type Partition, topicWithId } from '@ottla/partitions';
import { batchProducerId, batchRecordCount, RecordBatchBuilder, RecordBatchError } from '@ottla/record-batch';
import { coordinatorCommitMsMax, queueScanBytesMax } from '../limits.ts';
import type { QueuesContext } from '../queues/context.ts';
import { customIdHeader } from '../queues/job-headers.ts';
import { batchesIn, openBatch } from '../queues/scan-log.ts';
import { type ClaimedRun, destinationOf, fromBase64, type StoredSchedule } from './stored-schedule.ts';

/** A claimed run, and how far this node has searched for it. So a repeated attempt reads only newer records. */
export interface RunSearch extends ClaimedRun {
  searched?: { readonly leaderEpoch: number; readonly endOffset: number };
}

/**
 * Resolves with true when the record is committed, and with false if the leader or its epoch has changed during the search, as when a node
 * starts. Throws with the reason if the outcome is not known.
 */
export async function writeRun(
  context: QueuesContext,
  partition: Partition,
  schedule: StoredSchedule,
  run: RunSearch,
): Promise<boolean> {
  const { leaderEpoch } = partition;
  const identity = identityOf(schedule.name, run);
  const fromOffset = run.searched?.leaderEpoch === leaderEpoch ? run.searched.endOffset : run.offset;
  const searched = { leaderEpoch, endOffset: partition.log.endOffset };
  const endOffset = await findRun(context, partition, fromOffset, identity);
  if (!partition.isLeader || partition.leaderEpoch !== leaderEpoch) return false;
  if (endOffset === undefined) {
    run.searched = searched;
    await append(context, { ...schedule, ...destinationOf(schedule) }, run);
  } else if (partition.highWatermark < endOffset) throw new Error('the record of the run is not replicated yet');
  return true;
}

/** The batch with the record of a run. */
export function batchOfRun(
  { name, key, value, options }: Pick<StoredSchedule, 'name' | 'key' | 'value' | 'options'>,
  run: Pick<ClaimedRun, 'plannedMs' | 'missed'>,
  timestampMs: number,
): RecordBatchBuilder {
  const sameId = options?.skipIfUnfinished === true ? { [customIdHeader]: `schedule:${name}` } : {};
  const texts = { ...options?.headers, ...sameId, ...identityOf(name, run), 'ottla-missed-runs': String(run.missed) };
  const builder = new RecordBatchBuilder();
  builder.tryAppend({
    key: fromBase64(key) ?? null,
    value: fromBase64(value) ?? null,
    headers: Object.entries(texts).map(([header, text]) => ({ key: header, value: new TextEncoder().encode(text) })),
    timestampMs,
  });
  return builder;
}

function identityOf(name: string, { plannedMs }: Pick<ClaimedRun, 'plannedMs'>): Record<string, string> {
  return { 'ottla-schedule': name, 'ottla-planned-at': String(plannedMs) };
}

/** Searches the log for the run's record, and returns the offset after it. If retention has deleted the range, it counts as found. */
async function findRun(
  context: QueuesContext,
  { log, records }: Partition,
  fromOffset: number,
  identity: Readonly<Record<string, string>>,
): Promise<number | undefined> {
  const endOffsetMax = log.endOffset;
  for (let startOffset = fromOffset as Offset; startOffset < endOffsetMax;) {
    const read = await records.read({ startOffset, endOffsetMax, bytesMax: queueScanBytesMax, minOneBatch: true });
    if (read.kind === 'outOfRange') return records.startOffset;
    if (read.kind === 'damaged') throw new Error(read.message);
    try {
      for (const batch of batchesIn(read.chunks)) {
        const offset = await offsetOfRun(context, batch, identity);
        if (offset !== undefined) return offset + 1;
      }
    } finally {
      releaseAll(read.bufferRefs);
    }
    // The end of the log is not written yet.
    await (read.nextOffset === startOffset ? wait(context.timers, 10) : nextTurn(context.timers));
    if (log.endOffset < endOffsetMax || log.state !== 'open') throw new Error('the log has changed');
    startOffset = read.nextOffset;
  }
  return undefined;
}

async function offsetOfRun(
  context: QueuesContext,
  batch: Uint8Array,
  identity: Readonly<Record<string, string>>,
): Promise<number | undefined> {
  if (batchRecordCount(batch, 0) !== 1 || batchProducerId(batch, 0) >= 0) return undefined;
  try {
    const cursor = await openBatch(context, batch);
    const headers = cursor.next() ? cursor.headers() : [];
    const has = ([name, text]: [string, string]): boolean =>
      headers.some(({ key, value }) => key === name && value !== null && new TextDecoder().decode(value) === text);
    return Object.entries(identity).every(has) ? cursor.offset : undefined;
  } catch (error) {
    if (error instanceof RecordBatchError) return undefined;
    throw error;
  }
}

function append(context: QueuesContext, schedule: StoredSchedule, run: ClaimedRun): Promise<void> {
  const batches = batchOfRun(schedule, run, context.clock.wallMs()).build(context.compression, context.crc32c);
  const partitions = [{ topic: topicWithId(schedule.topicId), partition: schedule.partition, batches }];
  const request = { acks: 'all', timeoutMs: coordinatorCommitMsMax, transactionalId: undefined, partitions } as const;
  return new Promise((resolve, reject) => {
    context.produce.produce(nodeCaller, request, ([result]) => {
      if (result === undefined || result.error === ErrorCode.NONE) resolve();
      else reject(new Error(result.message || describeError(result.error).sentence));
    });
  });
}
