/**
 * Paths that begin with `~`. Shells do not expand it in `--data-dir=~/ottla`, in environment variables and in files.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../usage-error.ts';

/**
 * Replaces `~` by the home directory. An existing path below a directory that is named `~` is kept. Throws a
 * `UsageError` for the home directory of another user and for an empty path; `option` is for the message.
 */
export function homePath(option: string, text: string, home?: string): string {
  const path = text.trim();
  if (path === '') throw new UsageError(`${option} is empty; give a path, or . for the current directory`);
  if (!path.startsWith('~')) return text;
  if (existsSync(path)) return path;
  if (/^~(?:[/\\]|$)/.test(path)) return join(home ?? homedir(), path.slice(1));
  throw new UsageError(
    `${option} is ${path}: only ~/ is replaced by a home directory; write the whole path, or ./${path}`,
  );
}

/** `homePath` as the parser of an option. */
export function pathOption(option: string): (text: string) => string {
  return (text) => homePath(option, text);
}
