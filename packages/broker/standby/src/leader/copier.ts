/**
 * Copies logs from one broker of the primary, each up to its cut: the range of offsets that it has in the next recovery point. Each batch
 * keeps its offsets, its producer and its leader epoch.
 *
 * A read works like the fetch of a follower. For example, it reports that the log here ends at offset 100 in epoch 5, and the primary responds with
 * the next batches, or with a divergence if its own log does not continue that one. A follower would then truncate. A standby may have the
 * only copy of these records, so it throws a `DivergenceError` instead.
 */
import {
  type BufferRef,
  backgroundStep,
  type LeaderEpoch,
  type NetworkAddress,
  type Offset,
  type ProducerId,
  wait,
} from '@ottla/base';
import { type PartitionLog, resetProducerId } from '@ottla/log';
import { batchBaseOffset, batchLeaderEpoch, buildEndTransactionBatch, setBatchLeaderEpoch } from '@ottla/record-batch';
import { type Divergence, missedTombstones, replicaEndOf, truncationOffset } from '@ottla/replication';
import { type SiteBatches, type SiteRead, sitesService } from '@ottla/rpc';
import { DivergenceError, type StandbyContext } from '../context.ts';
import { endsAtCut, isCopiedAgain, rangeOf } from '../core/log-rules.ts';
import { pollMs, readPartitionsMax, replicaWaitMsMax } from '../limits.ts';
import type { SiteClient } from '../site-client.ts';
import type { LedLog } from './led-log.ts';

export class Copier {
  readonly #context: StandbyContext;
  readonly #client: SiteClient;
  /** The monotonic time at which a log was last empty. */
  readonly #emptyAtMs = new WeakMap<PartitionLog, number>();

  constructor(context: StandbyContext, client: SiteClient) {
    this.#context = context;
    this.#client = client;
  }

  /** If one log fails, the others are still copied, so the next round has less to do. */
  async copy(address: NetworkAddress, logs: readonly LedLog[]): Promise<void> {
    const { clock, timers } = this.#context;
    for (const led of logs) if (isCopiedAgain(led.job.site, led.cut, led.facts)) await copyAgain(led);
    const open = new Set(logs.filter(({ cut, facts }) => !endsAtCut(cut, facts)));
    const errors = new Map<LedLog, unknown>();
    const writes: Promise<void>[] = [];
    for (let progressMs = clock.monotonicMs(); open.size > 0;) {
      const asked = [...open].slice(0, readPartitionsMax);
      const ends = asked.map(({ partition }) => partition.log.endOffset);
      const reads = asked.map((led) => this.#readOf(led));
      // The disk writes the previous responses during this request.
      const written = Promise.all(writes.splice(0));
      await this.#client.stream(address, sitesService.readSiteBatches, { reads }, async ({ results }, bufferRef) => {
        await written;
        for (const result of results) {
          const led = asked[result.read];
          if (led === undefined || errors.has(led)) continue;
          open.delete(led);
          await backgroundStep(this.#context);
          try {
            const { log } = led.partition;
            // A full volume rolls appends back, and these batches would leave a gap.
            if (log.endOffset !== ends[result.read]) throw led.error('its disk has not taken the records');
            if (result.divergence === undefined) writes.push(...appendBatches(led, result, bufferRef));
            else await handleDivergence(led, result.divergence as Divergence);
            ends[result.read] = log.endOffset;
            if (result.divergence !== undefined || log.endOffset < led.cut.endOffset) open.add(led);
          } catch (error) {
            errors.set(led, error);
          }
        }
      });
      const [waiting] = open;
      if (writes.length > 0 || waiting === undefined) progressMs = clock.monotonicMs();
      else if (clock.monotonicMs() - progressMs > replicaWaitMsMax)
        throw waiting.error('the primary does not commit the records of the point');
      else await wait(timers, pollMs);
    }
    const all = [...errors.values()];
    if (all.length > 0) throw all.find((error) => error instanceof DivergenceError) ?? all[0];
  }

  /**
   * The primary reports `missedTombstones` if it has removed tombstones that this log has not got, because deleted keys would live on here.
   * A log that was empty less than `delete.retention.ms` ago is exempt: a tombstone stays that long after its older records are removed.
   */
  #readOf({ cut, partition: { log } }: LedLog): SiteRead {
    const nowMs = this.#context.clock.monotonicMs();
    if (log.startOffset === log.endOffset) this.#emptyAtMs.set(log, nowMs);
    const isRecent = nowMs - (this.#emptyAtMs.get(log) ?? -Infinity) < cut.deleteRetentionMs;
    return { cut, ...replicaEndOf(log), ...(isRecent && { removedTombstonesEnd: Number.MAX_SAFE_INTEGER }) };
  }
}

function appendBatches(
  led: LedLog,
  { batches, problem, removedTombstonesEnd }: SiteBatches,
  bufferRef: BufferRef | undefined,
): Promise<void>[] {
  const { cut } = led;
  const { log } = led.partition;
  if (problem !== '') throw led.error(`on the primary, ${problem}`);
  led.mustLead();
  if (batches.length === 0)
    return cut.startOffset === cut.endOffset
      ? skipTo(led, cut.startOffset, cut.lastEpoch < 0 ? cut.leaderEpoch : cut.lastEpoch)
      : [];
  const writes = [
    ...skipTo(led, Math.min(cut.startOffset, batchBaseOffset(batches, 0)), batchLeaderEpoch(batches, 0)),
    led.append(batches, 'standby', bufferRef),
  ];
  log.noteRemovedTombstones(removedTombstonesEnd as Offset);
  return writes;
}

/**
 * Continues a log after records that the primary has deleted before their copy, as stream applications do all the time. Suppose the log ends at
 * 100, and the primary now starts at 500. Emptying the log would destroy the complete point. So a marker at offset 499 closes the gap, and
 * resets the producers, whose transactions may have ended in it. It lies below the start of the next point, so no client sees it.
 */
function skipTo(led: LedLog, offset: number, nextEpoch: number): Promise<void>[] {
  const { log } = led.partition;
  const { clock, crc32c } = led.job.context;
  if (offset <= log.endOffset) return [];
  const marker = buildEndTransactionBatch(
    { kind: 'abort', coordinatorEpoch: 0 },
    { producerId: resetProducerId as ProducerId, producerEpoch: 0 },
    { timestampMs: clock.wallMs(), crc32c, baseOffset: (offset - 1) as Offset },
  );
  // An empty log has no last epoch. A follower may still have the deleted records, and refuses a batch with a lower epoch than theirs.
  const lastEpoch = log.epochOfOffset((log.endOffset - 1) as Offset);
  setBatchLeaderEpoch(marker, 0, lastEpoch < 0 ? (nextEpoch as LeaderEpoch) : lastEpoch);
  return [led.append(marker, 'standby')];
}

/** Only the coordinator decides about records that the primary has lost, for example in an unclean election. */
async function handleDivergence(led: LedLog, divergence: Divergence): Promise<void> {
  if (divergence.leaderEpoch === missedTombstones) return copyAgain(led);
  const { log, topicName, index } = led.partition;
  // An empty log has nothing to lose.
  if (led.facts.startOffset === log.endOffset) return copyAgain(led);
  const offset = divergence.leaderEpoch < 0 ? led.facts.startOffset : truncationOffset(log, divergence);
  throw new DivergenceError(`it has lost the records of ${topicName}-${index} from offset ${offset} on`);
}

/** Empties a log whose records the primary has, except for those that it has deleted or compacted. */
async function copyAgain(led: LedLog): Promise<void> {
  led.mustLead();
  led.mustNotBeUploaded(0);
  if ((rangeOf(led.job.site, led.cut)?.endOffset ?? 0) > 0) await led.markIncomplete();
  await led.truncate('startAt', led.cut.startOffset);
  await led.replicated();
}
