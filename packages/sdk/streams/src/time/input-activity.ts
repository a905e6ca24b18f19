/**
 * Decides how far an idle timeout may advance a quiet task, without I/O. A partition with one rare key is often quiet while its topic is
 * busy. Closing all its windows would make the next record of that key late, so it only follows the time of the busy partitions.
 */
import type { Source } from '../graph/graph.ts';
import type { Snapshot } from '../order/order-board.ts';
import { decodeWatermarks } from './watermarks.ts';

interface Activity {
  readonly endOffset: number;
  /** When it last had new or unprocessed records, on a monotonic clock. */
  readonly activeAtMs: number;
  /** Its committed event time. */
  readonly timeMs: number;
}

export class InputActivity {
  /** The moment of the last snapshot. */
  observedAtMs: number = -Infinity;
  readonly #partitions = new Map<Source, readonly Activity[]>();

  observe(snapshot: Snapshot, nowMs: number): void {
    this.observedAtMs = nowMs;
    for (const [source, all] of snapshot) {
      const activities = all.map(({ offset, endOffset, metadata }, partition): Activity => {
        const known = this.#partitions.get(source)?.[partition];
        const isQuiet = known?.endOffset === endOffset && Math.max(0, offset) >= endOffset;
        return { endOffset, activeAtMs: isQuiet ? known.activeAtMs : nowMs, timeMs: decodeWatermarks(metadata).timeMs };
      });
      this.#partitions.set(source, activities);
    }
  }

  /** The event time of the slowest partition that was active within the timeout. `Infinity` if none was. */
  timeOf(sources: readonly Source[], timeoutMs: number): number {
    return sources
      .flatMap((source) => this.#partitions.get(source) ?? [])
      .filter(({ activeAtMs }) => this.observedAtMs - activeAtMs < timeoutMs)
      .reduce((slowestMs, { timeMs }) => Math.min(slowestMs, timeMs), Infinity);
  }
}
