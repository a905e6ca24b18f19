/** Files with lines for kcat: always the same bytes for the same sizes. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { valueOf } from '../lib/prepared-batches.ts';
import type { BenchContext } from '../scenarios/scenario.ts';

/** A file of lines; each line is one record. */
export interface Input {
  readonly file: string;
  readonly recordBytes: number;
  readonly records: number;
  /** The size of all records in bytes. */
  readonly bytes: number;
}

const largeRecordBytes = 1024;
const smallRecordBytes = 100;
const smallRecordsPerGigabyte = 3_000_000;
const quickGigabytes = 0.01;

/** Runs a function with the files that kcat sends: records of 1 KiB, and of 100 B. */
export async function onInputs<Result>(
  { options, progress }: BenchContext,
  use: (inputs: readonly Input[]) => Promise<Result>,
): Promise<Result> {
  const folder = makeFolder('input');
  const gigabytes = options.quick ? quickGigabytes : options.gigabytes;
  try {
    progress('writing the input of kcat');
    return await use([
      writeInput(folder, largeRecordBytes, Math.floor((gigabytes * 1e9) / largeRecordBytes)),
      writeInput(folder, smallRecordBytes, Math.floor(gigabytes * smallRecordsPerGigabyte)),
    ]);
  } finally {
    removeFolder(folder);
  }
}

const numberDigits = 12;
const poolBytes = 1024 * 1024;
const linesPerWrite = 4_096;

/** Writes lines that start with their number and continue with text. */
export function writeInput(folder: string, recordBytes: number, records: number): Input {
  const file = join(folder, `lines-${recordBytes}.txt`);
  const pool = valueOf(poolBytes);
  const textBytes = recordBytes - numberDigits;
  const descriptor = openSync(file, 'w');
  for (let line = 0; line < records; line += linesPerWrite) {
    const count = Math.min(linesPerWrite, records - line);
    const block = Buffer.alloc(count * (recordBytes + 1), '\n');
    for (let index = 0; index < count; index += 1) {
      const at = index * (recordBytes + 1);
      const number = line + index;
      block.write(String(number).padStart(numberDigits, '0'), at, 'latin1');
      const from = (number * 7_919) % (poolBytes - textBytes);
      pool.copy(block, at + numberDigits, from, from + textBytes);
    }
    writeSync(descriptor, block);
  }
  closeSync(descriptor);
  return { file, recordBytes, records, bytes: records * recordBytes };
}
