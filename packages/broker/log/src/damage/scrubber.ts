/**
 * Reads the segments of all logs in the background, so that damage is found while other replicas are still whole. It only
 * reports damage, as a read does, and changes no file.
 *
 * No position is stored. Each pass begins at a random log and segment instead, so that a node which restarts more often than a pass
 * takes still reads everything in time.
 */
import { type Count, type Metrics, messageOf, Pace, type Randomness, silentMetrics, wait } from '@ottla/base';
import { SCRUB_BATCH_BYTES_MIN, SCRUB_FIRST_PASS_MS, SCRUB_SEGMENT_BYTES_MIN, SCRUB_SLACK_MS } from '../limits.ts';
import type { LogCore } from '../log-core.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogPorts } from '../settings.ts';
import { checkSegment, epochFault, faultOf } from './check-batches.ts';
import { damageOf } from './damage-file.ts';
import { SegmentInspection } from './segment-inspection.ts';

export interface ScrubOptions {
  readonly bytesPerSecond: number;
  /** The least time between the beginnings of two passes. */
  readonly intervalMs: number;
  readonly randomness: Randomness;
  /** Whether a damaged replica can be copied again. Otherwise finding it would only take it out of the ISR. Default: always. */
  readonly isAllowed?: () => boolean;
}

interface ScrubberParts extends ScrubOptions {
  readonly ports: Pick<LogPorts, 'clock' | 'timers' | 'logger'>;
  readonly metrics: Metrics | undefined;
  readonly cores: () => readonly LogCore[];
}

export class Scrubber {
  readonly #parts: ScrubberParts;
  readonly #pace = new Pace(SCRUB_SLACK_MS);
  readonly #readBytes: Count;
  readonly #damaged: Count;
  readonly #passes: Count;
  readonly #stop = new AbortController();

  constructor(parts: ScrubberParts) {
    this.#parts = parts;
    const counter = (name: string, help: string): Count => (parts.metrics ?? silentMetrics).counter({ name, help });
    this.#readBytes = counter('ottla_log_scrub_bytes_total', 'Bytes of segments that scrubbing has checked.');
    this.#damaged = counter('ottla_log_scrub_damaged_segments_total', 'Segments in which scrubbing has found damage.');
    this.#passes = counter('ottla_log_scrub_passes_total', 'Completed scrubbing passes over all segments.');
  }

  /** Resolves after `stop`. */
  async run(): Promise<void> {
    const { intervalMs, bytesPerSecond, ports, isAllowed } = this.#parts;
    if (bytesPerSecond === 0) return;
    for (let waitMs = Math.min(intervalMs, SCRUB_FIRST_PASS_MS); await this.#sleep(waitMs);) {
      waitMs = Math.min(intervalMs, SCRUB_FIRST_PASS_MS);
      if (isAllowed?.() === false) continue;
      const beganMs = ports.clock.monotonicMs();
      await this.#pass();
      waitMs = Math.max(1, beganMs + intervalMs - ports.clock.monotonicMs());
    }
  }

  stop(): void {
    this.#stop.abort();
  }

  async #pass(): Promise<void> {
    const { cores, ports } = this.#parts;
    for (const core of this.#rotated(cores())) {
      try {
        for (const segment of this.#rotated(core.segments.all.filter(({ writtenBytes }) => writtenBytes > 0)))
          await core.shared.filePool.closingAfter(core.pathOf(segment), () => this.#scrub(core, segment));
      } catch (error) {
        const { topicId, partition } = core.location;
        ports.logger.warn('log.scrub_failed', { topicId, partition, reason: messageOf(error) });
      }
      if (this.#stop.signal.aborted) return;
    }
    this.#passes.add(1);
  }

  /**
   * Checks one segment at the configured rate. A second read confirms a fault: disk errors can be transient, and a new copy is expensive.
   */
  async #scrub(core: LogCore, segment: Segment): Promise<void> {
    const isWanted = (): boolean =>
      !this.#stop.signal.aborted &&
      core.status.state !== 'closed' &&
      // After a failed write, only recovery knows where the active segment ends.
      (segment !== core.segments.active || core.status.state === 'open') &&
      core.segments.has(segment) &&
      damageOf(core) === undefined;
    if (!isWanted()) return;
    let [readBytes, costBytes] = [0, SCRUB_SEGMENT_BYTES_MIN];
    const inspection = new SegmentInspection(core, segment);
    const pause = async (): Promise<boolean> => {
      await inspection.flush();
      this.#readBytes.add(readBytes);
      const nowMs = this.#parts.ports.clock.monotonicMs();
      this.#pace.record(costBytes, this.#parts.bytesPerSecond, nowMs);
      [readBytes, costBytes] = [0, 0];
      return (await this.#sleep(this.#pace.delayMs(nowMs))) && isWanted();
    };
    const visit: Parameters<typeof faultOf>[2] = (batch) => {
      readBytes += batch.sizeBytes;
      costBytes += Math.max(batch.sizeBytes, SCRUB_BATCH_BYTES_MIN);
      inspection.add(batch);
      return epochFault(core, batch);
    };
    const fault = await faultOf(core, segment, visit, pause);
    if (!(await pause()) || fault === undefined) return;
    if ((await checkSegment(core, segment, visit, pause)) === 'damaged') this.#damaged.add(1);
  }

  #rotated<Item>(items: readonly Item[]): readonly Item[] {
    const first = items.length > 1 ? this.#parts.randomness.uint32() % items.length : 0;
    return [...items.slice(first), ...items.slice(0, first)];
  }

  /** Resolves with false if scrubbing was stopped. */
  async #sleep(delayMs: number): Promise<boolean> {
    if (delayMs > 0) await wait(this.#parts.ports.timers, delayMs, this.#stop.signal);
    return !this.#stop.signal.aborted;
  }
}
