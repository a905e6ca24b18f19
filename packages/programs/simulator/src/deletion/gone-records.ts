/**
 * Checks that each acknowledged record that a replica or the bucket has deleted was due, by the true time and the topic's configs. A
 * `Ledger` lists the records that were written to one partition, and decides whether one may be deleted.
 */
import { type Offset, releaseAll } from '@ottla/base';
import type { PartitionLog } from '@ottla/log';
import { archiveOf, type MetadataImage } from '@ottla/metadata-core';
import { forEachBatch, readRecords } from '@ottla/record-batch';
import type { Member } from '../cluster/cluster.ts';
import type { ClusterView } from '../cluster/invariants/cluster-invariant.ts';
import { KnownLogs, stateOn } from '../cluster/replicas.ts';
import type { Context } from '../workload/surroundings.ts';
import type { Ledger } from './ledger.ts';

/** The highest offsets that any node has shown for a partition. */
interface Marks {
  readonly ledger: Ledger;
  goneEnd: number;
  uploadedEnd: number;
}

interface Watched {
  readonly member: Member;
  readonly logs: KnownLogs;
  archives: MetadataImage['archives'] | undefined;
  /** Its process has started with the clock behind. `alone`: another node has been out of service since then. */
  startedBehind?: 'witnessed' | 'alone' | undefined;
}

export class GoneRecords {
  readonly #context: Context;
  readonly #view: ClusterView;
  readonly #marks: readonly Marks[];
  readonly #nodes: readonly Watched[];
  /** The last size of each compacted log. When a log shrinks, it is read to check what compaction has removed. */
  readonly #sizes = new WeakMap<PartitionLog, number>();

  constructor(ledgers: readonly Ledger[], context: Context, view: ClusterView) {
    this.#context = context;
    this.#view = view;
    this.#marks = ledgers.map((ledger) => ({ ledger, goneEnd: 0, uploadedEnd: 0 }));
    this.#nodes = view.members.map((member) => ({ member, logs: new KnownLogs(member), archives: undefined }));
  }

  /** Called after each event of the simulation. Checks the records that a higher log start or a compaction has just removed. */
  step(): void {
    for (const watched of this.#nodes) this.#watchClock(watched);
    for (const watched of this.#nodes) this.#checkMetadata(watched);
    for (const { member, logs } of this.#nodes) {
      for (const marks of this.#marks) {
        const log = logs.get(marks.ledger.key);
        if (log === undefined) continue;
        if (log.startOffset > marks.uploadedEnd) this.#checkDeletedBelow(marks, log.startOffset, member.host);
        if (!marks.ledger.isCompacted) continue;
        if (log.sizeBytes < (this.#sizes.get(log) ?? 0)) void this.#checkCompacted(marks.ledger, log, member.host);
        this.#sizes.set(log, log.sizeBytes);
      }
    }
  }

  /** Compares all acknowledged records below `endOffset` with the batches that were read from the start on. */
  compare(ledger: Ledger, batches: readonly Uint8Array[], endOffset: number, where: string): void {
    const { clock, tools, history } = this.#context;
    const values = new Map<number, string | null>();
    for (const bytes of batches)
      forEachBatch(bytes, (at) => {
        for (const { offset, value } of readRecords(bytes, at, tools))
          values.set(offset, value === null ? null : new TextDecoder().decode(value));
      });
    const nowMs = clock.wallMs();
    const goneEnd = this.#marks.find((marks) => marks.ledger === ledger)?.goneEnd ?? 0;
    for (const [offset, record] of ledger.present) {
      if (offset >= endOffset || values.get(offset) === record.value) continue;
      // Its acknowledgement may have arrived after its deletion.
      if (offset < goneEnd && ledger.reasonToDelete(record, nowMs) !== undefined) continue;
      if (values.has(offset) || !ledger.mayBeCompacted(record, nowMs)) this.#violate(ledger, offset, where);
      else history.tally.add('gone by compaction');
      ledger.present.delete(offset);
    }
  }

  /**
   * A broker that starts with its clock behind may give records timestamps that are too old, unless two other brokers agree on the time
   * (docs/reference/clocks.md). Those records can expire early.
   */
  #watchClock(watched: Watched): void {
    const { machine } = watched.member;
    if (machine.clockSkewMs >= 0) watched.startedBehind = undefined;
    else if (machine.node === undefined) watched.startedBehind = 'witnessed';
    else if (
      watched.startedBehind === 'witnessed' &&
      this.#nodes.filter(({ member }) => member.machine.node).length < 3
    )
      watched.startedBehind = 'alone';
    if (watched.startedBehind !== 'alone') return;
    for (const { ledger } of this.#marks)
      if (stateOn(watched.member, ledger.key)?.leader === watched.member.id) ledger.distrustTimestamps();
  }

  #checkMetadata(watched: Watched): void {
    const image = watched.member.machine.node?.metadata.image();
    if (image === undefined || image.archives === watched.archives) return;
    watched.archives = image.archives;
    for (const marks of this.#marks) {
      const topicId = image.topicIds.get(marks.ledger.topic);
      if (topicId === undefined || !marks.ledger.isTiered) continue;
      const { isTiered, startOffset, endOffset } = archiveOf(image, topicId, 0);
      if (isTiered) marks.uploadedEnd = Math.max(marks.uploadedEnd, endOffset);
      this.#checkDeletedBelow(marks, startOffset, 'the metadata');
    }
  }

  #checkDeletedBelow(marks: Marks, endOffset: number, where: string): void {
    if (endOffset <= marks.goneEnd) return;
    const { ledger } = marks;
    const { clock, history } = this.#context;
    marks.goneEnd = endOffset;
    for (const [offset, record] of ledger.present) {
      if (offset >= endOffset) continue;
      const reason = ledger.reasonToDelete(record, clock.wallMs());
      if (reason === undefined) this.#violate(ledger, offset, where);
      else history.tally.add(`gone by ${reason}`);
      ledger.present.delete(offset);
    }
  }

  async #checkCompacted(ledger: Ledger, log: PartitionLog, host: string): Promise<void> {
    const endOffsetMax = Math.min(log.highWatermark, log.writtenEndOffset) as Offset;
    const batches: Uint8Array[] = [];
    let { startOffset } = log;
    while (startOffset < endOffsetMax) {
      const read = await log.read({ startOffset, endOffsetMax, bytesMax: 1e6, minOneBatch: true, readAhead: false });
      if (read.kind !== 'batches' || read.bytes === 0) break;
      batches.push(...read.chunks.map((chunk) => Uint8Array.from(chunk)));
      releaseAll(read.bufferRefs);
      startOffset = read.nextOffset;
    }
    this.compare(ledger, batches, startOffset, host);
  }

  #violate(ledger: Ledger, offset: number, where: string): void {
    const ageMs = this.#context.clock.wallMs() - (ledger.present.get(offset)?.sentMs ?? 0);
    const message = `${where} lacks ${ledger.key}@${offset}, which is ${ageMs} ms old, with ${[...ledger.configs].map((pair) => pair.join('=')).join(' ')}`;
    this.#view.report('gone-without-reason', message);
  }
}
