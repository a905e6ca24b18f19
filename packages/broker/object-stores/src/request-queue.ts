import { Budget, type CancelSignal } from '@ottla/base';
import { pieceBytesMax } from './limits.ts';

/** How the caller of a store follows its request. */
export interface Watch {
  readonly signal?: CancelSignal | undefined;
  readonly progressed?: (() => void) | undefined;
}

/**
 * Limits the requests that run at a time. A waiting request makes progress whenever a running one does. Otherwise the last one of many
 * would time out on a slow link that never was silent.
 */
export class RequestQueue {
  readonly #running: Budget;
  readonly #waiting = new Set<Watch>();

  constructor(runningMax: number) {
    this.#running = new Budget(runningMax);
  }

  /** `send` gets the function that it calls when bytes have moved. */
  async run<Result>(watch: Watch, send: (progressed: () => void) => Promise<Result>): Promise<Result> {
    const progressed = (): void => {
      watch.progressed?.();
      for (const other of this.#waiting) other.progressed?.();
    };
    this.#waiting.add(watch);
    const giveBack = await this.#running.take(1, watch.signal).finally(() => this.#waiting.delete(watch));
    try {
      const result = await send(progressed);
      progressed();
      return result;
    } finally {
      giveBack();
    }
  }
}

/** The parts of an object in pieces. The reader asks for a piece when it has passed the earlier ones on, which is progress. */
export function* piecesOf(parts: readonly Uint8Array[], progressed: () => void): Generator<Buffer> {
  for (const { buffer, byteOffset, length } of parts)
    for (let at = 0; at < length; at += pieceBytesMax) {
      yield Buffer.from(buffer, byteOffset + at, Math.min(pieceBytesMax, length - at));
      progressed();
    }
}
