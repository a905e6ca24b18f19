/** The files that a user names, and their errors. With `--json`, an error keeps the code of the operating system, or `failed`. */
import { constants, createReadStream } from 'node:fs';
import { access, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fileSystemError, systemCodeOf } from '@ottla/base';

/** The error for `thrown`, which occurred while the input was read. Without `file`, it is standard input. */
export function inputError(file: string | undefined, thrown: unknown): Error {
  const { message } = fileSystemError('read', file === undefined ? 'standard input' : resolve(file), thrown);
  return new Error(message, { cause: thrown });
}

/** Handles the rejection of one operation on a file: `readFile(path).catch(explainNamedFile('read', path))`. */
export function explainNamedFile(action: string, path: string): (thrown: unknown) => never {
  return (thrown) => {
    const { message } = fileSystemError(action, path, thrown);
    throw Object.assign(new Error(message, { cause: thrown }), { code: systemCodeOf(thrown) || 'failed' });
  };
}

/** Throws if the file cannot be read. It is not opened, because a pipe can be opened only once. */
export async function mustBeReadable(file: string): Promise<void> {
  const path = resolve(file);
  try {
    if ((await stat(path)).isDirectory()) throw Object.assign(new Error(), { code: 'EISDIR' });
    await access(path, constants.R_OK);
  } catch (error) {
    throw inputError(file, error);
  }
}

/** Reads a file, or standard input without one. It stops when it has more than `bytesMax` bytes, so the caller must check the length. */
export async function readUpTo(file: string | undefined, bytesMax: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of (file === undefined ? process.stdin : createReadStream(file)) as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > bytesMax) break;
    }
  } catch (error) {
    throw inputError(file, error);
  }
  return Buffer.concat(chunks);
}
