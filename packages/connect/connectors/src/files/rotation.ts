/** Finds where to continue after a file was rotated. It needs only the stored offset, so it also works after a restart. */
import { dirname, join, parse } from 'node:path';
import type { PluginContext } from '@ottla/connect';
import { type FileState, namesIn, openFile, stateOf } from './disk.ts';
import { type FileOffset, hasOffset } from './file-reader.ts';

export interface Continuation {
  readonly path: string;
  readonly offset: FileOffset;
}

/**
 * The file with the next unread bytes. After two rotations, that is the rest of `app.log.2`, then `app.log.1`, and then `app.log`.
 * Undefined if no file has the bytes before the offset, for example because the old one was compressed.
 */
export async function continuationOf(
  path: string,
  offset: FileOffset,
  context: PluginContext,
): Promise<Continuation | undefined> {
  const matches = async (candidate: string): Promise<boolean> => {
    const file = await openFile(candidate, 'read', context);
    return hasOffset(file, offset).finally(() => file.close());
  };
  if (await matches(path)) return { path, offset };
  if (offset.fingerprint === undefined) return undefined;
  const siblings = await siblingsOf(path, context);
  for (const old of siblings) {
    if (!(await matches(old.path).catch(() => false))) continue;
    if (old.state.size > offset.position) return { path: old.path, offset };
    // After a rotation, the writer may go on in the old file while the new one is still empty.
    const current = await stateOf(path, context);
    const currentMs = current === undefined || current.size === 0 ? Number.POSITIVE_INFINITY : current.mtimeMs;
    const next = siblings.findLast(
      ({ path: other, state: { mtimeMs } }) =>
        patternOf(other) === patternOf(old.path) && mtimeMs > old.state.mtimeMs && mtimeMs < currentMs,
    );
    return { path: next?.path ?? path, offset: { position: 0 } };
  }
  return undefined;
}

/**
 * The files with data that may be rotated versions of this one, the newest first. For `app1.log`, those are `app1.log.2` and
 * `app1-2024.log`, but not `app10.log.2`. Those that cannot be read are left out.
 */
async function siblingsOf(path: string, context: PluginContext): Promise<{ path: string; state: FileState }[]> {
  const { name: stem, base } = parse(path);
  const siblings: { path: string; state: FileState }[] = [];
  for (const name of await namesIn(dirname(path), context).catch(() => [])) {
    if (name === base || !name.startsWith(stem) || /^[\p{L}\d]/u.test(name.slice(stem.length))) continue;
    const sibling = join(dirname(path), name);
    const state = await stateOf(sibling, context).catch(() => undefined);
    if (state?.isFile() === true && state.size > 0) siblings.push({ path: sibling, state });
  }
  return siblings.sort((one, other) => other.state.mtimeMs - one.state.mtimeMs);
}

/** The rotated versions of a file differ only in a number or a date. */
function patternOf(path: string): string {
  return path.replace(/\d+/g, '0');
}
