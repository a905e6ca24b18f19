/**
 * The part of scrubbing that opens the compressed batches of a topic with `batch.validation=relaxed`. Consumers decompress batches
 * themselves, so without it the node might never learn of an unreadable one. Only the leader does this, and once for each batch;
 * every pass on every replica would cost more than the strict check has.
 */
import { CodecId, messageOf, WorkerError } from '@ottla/base';
import { batchCodec, batchEndOffset } from '@ottla/record-batch';
import type { LogCore } from '../log-core.ts';
import type { ScannedBatch } from '../segments/batch-scan.ts';
import type { Segment } from '../segments/segment.ts';
import { inspectBatch } from './flaws.ts';

/** The offset up to which each segment was inspected. */
const inspectedEnds = new WeakMap<Segment, number>();

export class SegmentInspection {
  readonly #core: LogCore;
  readonly #segment: Segment;
  /** Later batches wait for the next pass. Above the high watermark, an offset may still get another batch. */
  #endOffset: number;
  /** The batches for the next `flush`. They are copies, because the scan reuses its buffer. */
  #waiting: Uint8Array[] = [];

  constructor(core: LogCore, segment: Segment) {
    this.#core = core;
    this.#segment = segment;
    const isWanted = core.settings.trustsProducers === true && core.marks.owner?.appliesRetention === true;
    this.#endOffset = isWanted ? core.offsets.highWatermark : 0;
  }

  /** Takes the next batch of the scan, whose checksum is valid. */
  add({ bytes, at, sizeBytes }: ScannedBatch): void {
    const endOffset = batchEndOffset(bytes, at);
    if (endOffset > this.#endOffset || batchCodec(bytes, at) === CodecId.none) return;
    if (endOffset > Math.max(this.#core.offsets.start, inspectedEnds.get(this.#segment) ?? 0))
      this.#waiting.push(new Uint8Array(bytes.subarray(at, at + sizeBytes)));
  }

  /** Inspects the batches that were added since the last call. A failed worker must not end the search for damage. */
  async flush(): Promise<void> {
    const batches = this.#waiting;
    this.#waiting = [];
    try {
      // One at a time, so that produced batches do not wait for a worker behind hundreds of these.
      for (const batch of batches) {
        await inspectBatch(this.#core, batch);
        inspectedEnds.set(this.#segment, batchEndOffset(batch, 0));
      }
    } catch (error) {
      if (!(error instanceof WorkerError)) throw error;
      this.#endOffset = 0;
      const { topicId, partition } = this.#core.location;
      this.#core.shared.ports.logger.warn('log.scrub_failed', { topicId, partition, reason: messageOf(error) });
    }
  }
}
