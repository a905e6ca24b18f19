/**
 * Handles two calls from other brokers to a partition's leader: counting the jobs of a queue, and a redrive, which makes dead jobs ready
 * again. Both load the queue if necessary. Its `core`, the state machine of the jobs, is undefined until then.
 */
import { describeError, ErrorCode, jobIdOf, nextTurn, type Offset, releaseAll } from '@ottla/base';
import { lifeOf } from '@ottla/metadata-core';
import { findPartition, type Partition, topicWithId } from '@ottla/partitions';
import type { MoveObstacle, Queue } from '@ottla/queue-core';
import { RecordBatchError } from '@ottla/record-batch';
import { peerSharesService, type QueuePartition, type ShareAddress } from '@ottla/rpc';
import { expiringJobsShare, queueMeasureMsMax, queuesMeasuredPerTurnMax } from '../limits.ts';
import { momentOf } from './context.ts';
import { dueMsOf } from './job-headers.ts';
import type { LedQueue } from './led-queue.ts';
import type { SessionHost } from './queue-session.ts';
import { addressOf } from './queue-store.ts';
import { openBatch } from './scan-log.ts';

export function serveMeasures(host: SessionHost): void {
  host.server.handle(peerSharesService.measureShares, async ({ addresses }) => {
    const measuring: Promise<QueuePartition>[] = [];
    for (const [index, address] of addresses.entries()) {
      if (index > 0 && index % queuesMeasuredPerTurnMax === 0) await nextTurn(host.timers);
      measuring.push(measure(host, address).catch(() => unmeasured(address.partition, ErrorCode.KAFKA_STORAGE_ERROR)));
    }
    return { partitions: await Promise.all(measuring) };
  });
  host.server.handle(peerSharesService.redriveShare, async ({ address, startOffset, endOffset }) => {
    const queue = await currentQueue(host, addressOf(address));
    if (typeof queue === 'number') return { code: queue, records: 0 };
    let records = 0;
    for (let from = startOffset; from < endOffset;) {
      await nextTurn(host.timers);
      if (queue.core === undefined) break;
      if (!queue.dropDeletedRecords(true)) continue;
      queue.core.advance(momentOf(host));
      const { count, nextOffset } = queue.core.redrive(from, endOffset);
      records += count;
      from = nextOffset;
    }
    return { code: await queue.stored(), records };
  });
}

export function unmeasured(
  partition: number,
  code: ErrorCode,
  message: string = describeError(code).sentence,
): QueuePartition {
  const counts = { ready: 0, active: 0, delayed: 0, blocked: 0, dying: 0, dead: 0, lost: 0, lostAgoMs: 0 };
  return {
    ...counts,
    partition,
    error: { code, message },
    uncommitted: 0,
    startOffset: -1,
    oldestReadyMs: 0,
    full: false,
  };
}

async function measure(host: SessionHost, address: ShareAddress): Promise<QueuePartition> {
  const queue = await currentQueue(host, address);
  if (typeof queue === 'number') return unmeasured(address.partition, queue);
  const { core, partition, rules } = queue;
  if (core === undefined) return unmeasured(address.partition, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  queue.dropDeletedRecords();
  // Schedule a step of the queue only if it has changed, because a step wakes its workers, which costs more than this counting.
  if (core.isDirty) queue.stepSoon();
  const { ready, held: active, ...counts } = core.counts;
  const backlog = Math.max(0, partition.readEnd(rules.isolation) - core.nextOffset);
  const { lostRecords: lost, lostAtMs } = queue.loss;
  return {
    ...counts,
    partition: partition.index,
    startOffset: core.startOffset,
    ready: ready + backlog,
    active,
    uncommitted: partition.highWatermark - partition.readEnd(rules.isolation),
    lost,
    lostAgoMs: lost === 0 ? 0 : Math.max(0, Math.floor(host.clock.wallMs()) - lostAtMs),
    full: (core.isFull && backlog > 0) || (!core.mayBegin && ready > 0),
    completed: rules.resultsMs === 0 ? undefined : core.jobs.completed,
    takenIdsPercent: Math.ceil(100 * core.takenIdsRatio) || undefined,
    tooManyKeys: core.jobs.hasTooManyKeys,
    oldestReadyMs: await oldestReadyMs(host, queue, core),
    expiring: await isExpiring(host, queue),
    pinned: await pinnedRecords(host, queue),
  };
}

async function oldestReadyMs(host: SessionHost, { partition, rules, readEnd }: LedQueue, core: Queue): Promise<number> {
  const { offset, dueMs } = core.oldestReady;
  const firstOffset = Math.min(offset, core.nextOffset);
  const ageInLogMs = firstOffset < readEnd ? await ageOf(host, partition, firstOffset, rules.readsDelays) : 0;
  return Math.max(ageInLogMs, Math.round(host.clock.wallMs() - dueMs));
}

const tiersRemedy = 'turn on tiered storage for the topic to free its disk space';
const memoryRemedy = `start the nodes with a larger heap (NODE_OPTIONS=--max-old-space-size), or ${tiersRemedy}`;
/** Why a delayed job cannot be moved, which means copied to the end of the log so that retention can delete the records around it. */
const moveObstacles: Readonly<Record<MoveObstacle, string>> = {
  movesPerJob: `the oldest job has reached its limit of moves (movesPerJobMax); cancel it and add it again, or ${tiersRemedy}`,
  movesMemory: `the leader's memory for moves is full until moved jobs end (movesMemoryShare); ${memoryRemedy}`,
  queueMemory: `the leader's queues are short of memory (readAheadMemoryShare); ${memoryRemedy}`,
  store: `the coordinator's memory for the state of queues is full (sharePagesShare); ${memoryRemedy}`,
};

/**
 * The records that a delayed job keeps from being deleted, if any. Retention deletes only the start of a log, so a job that is delayed by a
 * year keeps all later ones. Topics with tiered storage are not reported.
 */
async function pinnedRecords(host: SessionHost, queue: LedQueue): Promise<QueuePartition['pinned']> {
  const { core, partition, readEnd } = queue;
  const { log } = partition;
  const { keepsUnfinished, retentionMs, retentionBytes, tiers, compacted } = log.settings;
  const topic = host.metadata.image().topics.get(partition.topicId);
  if (core === undefined || topic === undefined || keepsUnfinished !== true || tiers !== undefined) return undefined;
  const { startOffset } = core;
  if (core.jobs.status(startOffset).state !== 'delayed') return undefined;
  const keptBytes = log.sizeFrom(startOffset);
  const excessShare = retentionBytes >= 0 && keptBytes > retentionBytes ? 1 - retentionBytes / keptBytes : 0;
  const endBySize = startOffset + Math.floor(excessShare * (readEnd - startOffset));
  const oldestMs = Math.max(0, host.clock.wallMs() - retentionMs);
  const endByAge = retentionMs < 0 ? 0 : ((await log.offsetForTime(oldestMs, readEnd))?.offset ?? readEnd);
  const endOffset = Math.max(endBySize, endByAge);
  // If most of these records are delayed themselves, moving them would free little.
  if (endOffset - startOffset <= 2 * core.jobs.delayedBelow(endOffset)) return undefined;
  const bytes = log.sizeFrom(startOffset) - log.sizeFrom(endOffset);
  // Try to store the state, because only that shows whether the group's coordinator has free memory again.
  if (core.isStoreFull) await queue.stored();
  const limit = core.moveObstacle(startOffset);
  // A copy has the key of its job, so compaction would delete the original even if the leader drops the copy.
  const obstacle = compacted
    ? `the topic is compacted, and a copy could delete a waiting job with the same key; run "ottla config set topic ${topic.name} cleanup.policy=delete" first`
    : queue.rules.hasSteps
      ? `a job with steps would repeat them under a new id; give jobs that wait long their own queue, or ${tiersRemedy}`
      : limit && moveObstacles[limit];
  return {
    jobId: jobIdOf(lifeOf(topic), partition.index, startOffset),
    bytes,
    endOffset,
    obstacle,
  };
}

/**
 * Whether retention may soon delete unfinished jobs. It estimates the age that the oldest one will have when the last delay ends, and the
 * size of the log from that job on.
 */
async function isExpiring(host: SessionHost, { core, partition, readEnd, bytesPerOffset }: LedQueue): Promise<boolean> {
  const { keepsUnfinished, retentionMs, retentionBytes } = partition.log.settings;
  if (core === undefined || keepsUnfinished === true || core.startOffset >= readEnd) return false;
  if (retentionBytes >= 0 && (readEnd - core.startOffset) * bytesPerOffset > expiringJobsShare * retentionBytes)
    return true;
  if (retentionMs < 0) return false;
  const waitMs = Math.max(0, core.jobs.lastDueMs() - host.clock.wallMs());
  return waitMs + (await ageOf(host, partition, core.startOffset, false)) > expiringJobsShare * retentionMs;
}

/** Loads the queue, with a state at least as new as the one that the calling broker has seen at the group's coordinator. */
async function currentQueue(host: SessionHost, address: ShareAddress): Promise<LedQueue | ErrorCode> {
  const { topicId, partition: index, groupId, owner } = addressOf(address);
  const untilMs = host.clock.monotonicMs() + queueMeasureMsMax;
  for (;;) {
    const { partition, error } = findPartition(host, topicWithId(topicId), index);
    if (partition?.isLeader !== true) return partition === undefined ? error : ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const queue = host.queueOf(groupId, partition);
    // Another owner of the stored state may mean that the offsets were reset. Storing then fails, and the queue is loaded anew.
    if (queue.core !== undefined && queue.address.owner !== owner) await queue.stored();
    await queue.whenStable();
    await queue.waitUntil(() => queue.isCaughtUp, untilMs);
    if (queue.core !== undefined) return queue;
    if (queue.closedWith !== ErrorCode.NONE || host.clock.monotonicMs() >= untilMs)
      return queue.closedWith || ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  }
}

/** The time since the record was added or due. */
async function ageOf(host: SessionHost, partition: Partition, offset: number, countsFromDue: boolean): Promise<number> {
  const read = await partition.records.read({
    waitsForBucket: false,
    startOffset: offset as Offset,
    endOffsetMax: partition.log.writtenEndOffset,
    bytesMax: 1,
    minOneBatch: true,
  });
  if (read.kind !== 'batches' || read.chunks[0] === undefined) return 0;
  try {
    for (const cursor = await openBatch(host, read.chunks[0]); cursor.next();) {
      if (cursor.offset < offset) continue;
      const sinceMs = Math.max(cursor.timestampMs, (countsFromDue && dueMsOf(cursor.headers())) || 0);
      return sinceMs <= 0 ? 0 : Math.max(0, Math.round(host.clock.wallMs() - sinceMs));
    }
    return 0;
  } catch (error) {
    if (error instanceof RecordBatchError) return 0;
    throw error;
  } finally {
    releaseAll(read.bufferRefs);
  }
}
