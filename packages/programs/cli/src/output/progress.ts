/**
 * The progress of a long operation on standard error. A terminal shows a line that is redrawn. Other outputs get only
 * the last line.
 */
import { counted, printable } from '@ottla/base';
import { progressOutput } from './print.ts';

export interface Progress {
  add(records: number, bytes: number): void;
  /** Draws the final state and ends the line. */
  finish(): void;
}

/** Milliseconds between two updates of the line. */
const redrawMs = 200;

export function startProgress(label: string): Progress {
  const output = progressOutput();
  const started = performance.now();
  let records = 0;
  let bytes = 0;
  let drawn = started;

  const line = (): string => {
    const seconds = Math.max((performance.now() - started) / 1000, 0.001);
    const perSecond = records / seconds;
    const rate = perSecond < 10 ? Number(perSecond.toFixed(1)) : Math.round(perSecond);
    const size = bytes < 1e6 ? `${bytes} bytes` : `${(bytes / 1e6).toFixed(1)} MB`;
    return `${printable(label)}: ${counted(records, 'record')}, ${size}, ${rate} records/s, ${seconds.toFixed(1)} s`;
  };

  return {
    add(moreRecords, moreBytes) {
      records += moreRecords;
      bytes += moreBytes;
      if (!output.isTerminal || performance.now() - drawn < redrawMs) return;
      drawn = performance.now();
      output.write(`\r${line()}`);
    },
    finish() {
      output.write(output.isTerminal ? `\r${line()}\n` : `${line()}\n`);
    },
  };
}
