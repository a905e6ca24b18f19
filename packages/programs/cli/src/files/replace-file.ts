/** Writes a file that the user named. An older file is replaced only by a complete one. */
import { open, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { explainNamedFile } from './input-file.ts';

/** Appends to the file. */
export type Append = (chunk: Uint8Array) => Promise<void>;

/**
 * Calls `write`, and gives the file its name when all content is on the disk. If `write` fails, nothing is changed. An
 * error has the whole path. With `isPrivate`, only this user can read the file.
 */
export async function replaceFile<Result>(
  name: string,
  write: (append: Append) => Promise<Result>,
  { isPrivate = false }: { readonly isPrivate?: boolean } = {},
): Promise<Result> {
  const path = await replaceablePath(resolve(name));
  const partial = `${path}.partial`;
  const directory = dirname(path);
  const explain = explainNamedFile('write', path);
  const output = await open(partial, 'w', isPrivate ? 0o600 : 0o666).catch(
    explainNamedFile('write to the directory', directory),
  );
  try {
    const result = await write((chunk) => output.writeFile(chunk).catch(explain));
    await output.sync().catch(explain);
    await output.close().catch(explain);
    await rename(partial, path).catch(explain);
    await syncDirectory(directory).catch(explainNamedFile('sync the directory', directory));
    return result;
  } catch (error) {
    await output.close();
    await rm(partial, { force: true });
    throw error;
  }
}

/** The path without links. A directory or a device is refused, because the file could not replace it, or must not. */
async function replaceablePath(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) return path;
  if (found.isFile()) return realpath(path);
  const what = found.isDirectory() ? 'a directory' : 'a device or a pipe';
  throw new Error(`cannot write ${path}: it is ${what}; name a file`);
}

/** Windows cannot sync a directory. */
async function syncDirectory(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
