/**
 * The progress of a long operation on standard error. A terminal shows a line that is redrawn. Other outputs get only
 * the last line.
 */
import { printable } from '@ottla/base';

/** The counters of a progress line. */
export interface Progress {
  add(records: number, bytes: number): void;
  /** Draws the final state and ends the line. */
  finish(): void;
}

/** Milliseconds between two updates of the line. */
const redrawMs = 200;

/** Starts the progress line. `write` writes text to standard error; `nowMs` is a monotonic clock. */
export function startProgress(
  label: string,
  output: { readonly isTerminal: boolean; write(text: string): void },
  nowMs: () => number,
): Progress {
  const started = nowMs();
  let records = 0;
  let bytes = 0;
  let drawn = started;

  const line = (): string => {
    const seconds = Math.max((nowMs() - started) / 1000, 0.001);
    const perSecond = records / seconds;
    const rate = perSecond < 10 ? Number(perSecond.toFixed(1)) : Math.round(perSecond);
    const size = bytes < 1e6 ? `${bytes} bytes` : `${(bytes / 1e6).toFixed(1)} MB`;
    return `${printable(label)}: ${records === 1 ? '1 record' : `${records} records`}, ${size}, ${rate} records/s, ${seconds.toFixed(1)} s`;
  };

  return {
    add(moreRecords, moreBytes) {
      records += moreRecords;
      bytes += moreBytes;
      if (!output.isTerminal || nowMs() - drawn < redrawMs) return;
      drawn = nowMs();
      output.write(`\r${line()}`);
    },
    finish() {
      output.write(output.isTerminal ? `\r${line()}\n` : `${line()}\n`);
    },
  };
}
