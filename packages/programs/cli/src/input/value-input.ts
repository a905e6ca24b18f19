/** The value of a key, byte for byte: from the command line, a file, or standard input. */

import { createReadStream } from 'node:fs';
import { inputError } from '../files/input-file.ts';
import { keyValueBytesMax } from '../limits.ts';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';

/** The source of a value. Without both fields it is standard input. */
export interface ValueSource {
  readonly text: string | undefined;
  readonly file: string | undefined;
}

/** Reads the value. Throws a `UsageError` if two sources are given, or if the value is longer than a key can have. */
export async function valueFrom({ text, file }: ValueSource): Promise<Uint8Array> {
  if (text !== undefined && file !== undefined)
    throw new UsageError('the value is given twice, on the command line and with --file; give one of them');
  if (text !== undefined) return checked(Buffer.from(text, 'utf8'));
  if (file === undefined && process.stdin.isTTY) notice('type the value; Ctrl-D on an empty line ends');
  const input = file === undefined ? process.stdin : createReadStream(file);
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of input as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      bytes += chunk.byteLength;
      if (bytes > keyValueBytesMax) break;
    }
  } catch (error) {
    throw inputError(file, error);
  }
  return checked(Buffer.concat(chunks));
}

function checked(value: Buffer): Buffer {
  if (value.byteLength <= keyValueBytesMax) return value;
  throw new UsageError(
    `the value has more than ${keyValueBytesMax} bytes, the most that a key can have; nothing was written. Keep it elsewhere, and its address in the key`,
  );
}
