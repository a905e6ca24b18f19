/** When the next request to the source may be sent. */
import { fetchBytesMax, retryMsMax, retryMsMin } from '../limits.ts';

/** The time whose bytes one request may ask for, and the most that an idle link saves up. */
const burstMs = 250;

/** A broker's share of the rate of a link. A response is paid after its arrival, because one batch may exceed any requested size. */
export class RateLimit {
  /** 0 means no limit. */
  bytesPerSecond = 0;
  #paidUntilMs = -Infinity;

  get requestBytesMax(): number {
    if (this.bytesPerSecond === 0) return fetchBytesMax;
    return Math.min(fetchBytesMax, Math.ceil((this.bytesPerSecond * burstMs) / 1000));
  }

  waitMs(nowMs: number): number {
    return Math.max(0, this.#paidUntilMs - nowMs);
  }

  noteReceived(bytes: number, nowMs: number): void {
    if (this.bytesPerSecond === 0) return;
    this.#paidUntilMs = Math.max(this.#paidUntilMs, nowMs - burstMs) + (1000 * bytes) / this.bytesPerSecond;
  }
}

/** The pause after this many failures in a row. */
export function retryMs(failures: number): number {
  return Math.min(retryMsMax, retryMsMin * 2 ** (failures - 1));
}
