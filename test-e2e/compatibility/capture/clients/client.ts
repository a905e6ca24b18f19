/** Common functions of the Node capture clients: arguments, the report on stdout, and steps that may fail. */
import { readFileSync } from 'node:fs';
import type { CodecName, SentRecords } from '../batches.ts';
import type { SampleRecord } from '../samples.ts';

/** The address of the broker and the samples file, from the command line. */
export function clientArguments(): { bootstrap: string; samples: Array<SampleRecord & { timestamp: number }> } {
  const [bootstrap, file] = process.argv.slice(2);
  if (bootstrap === undefined || file === undefined) throw new Error('usage: <client> BOOTSTRAP SAMPLES');
  return { bootstrap, samples: JSON.parse(readFileSync(file, 'utf8')) };
}

/** Reports the records that were sent with this codec. */
export function report(codec: CodecName, records: readonly SampleRecord[]): void {
  const line: SentRecords = { codec, records };
  process.stdout.write(`${JSON.stringify(line)}\n`);
}

/** Runs one step. A failure is only reported, because the frames of a refused request are useful too. */
export async function attempt(name: string, step: () => Promise<unknown>): Promise<void> {
  try {
    await step();
  } catch (error) {
    process.stderr.write(`${name}: ${String(error)}\n`);
  }
}

/** The bytes of a base64 text; null for null. */
export const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text, 'base64'));
