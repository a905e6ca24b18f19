/**
 * The heap that each item of the metadata needs on a node, in bytes. The maps of the image add these up. The figures
 * include the indexes that brokers build, and the copies that a snapshot, a delta or a listing of all items makes.
 */

import { isAscii } from '../utf8.ts';
import type { Candidate } from './candidate.ts';
import type { KeyState } from './key.ts';
import type { MirrorState } from './mirror.ts';

/** The engine stores one byte for each character, or two if a string has other characters than Latin-1. */
const textBytes = (text: string): number => (isAscii(text) ? text.length : 2 * text.length);

/** The key repeats the texts of the ACL. The authorizer has up to three maps for one ACL. */
export const weighAcl = (key: string): number => 1400 + 3 * textBytes(key);

/** The salt and the two keys are three typed arrays. */
export const weighCredential = (key: string): number => 1400 + 3 * textBytes(key);

export const weighQuota = (key: string): number => 800 + 3 * textBytes(key);

export function weighConfig(key: string, values: ReadonlyMap<string, string | null>): number {
  let bytes = values.size === 0 ? 0 : 400 + 3 * textBytes(key);
  for (const [name, value] of values) bytes += 120 + 2 * (name.length + textBytes(value ?? ''));
  return bytes;
}

/** Without its partitions. The name is also stored in its folded form. */
export const weighTopic = (name: string): number => 400 + 3 * name.length;

/** Values are outside of the heap, unless they are tiny. The holding of a session repeats the path. */
export const weighKey = (path: string, { session }: Pick<KeyState, 'session'>): number =>
  session === undefined ? 600 + 2 * textBytes(path) : 800 + 3 * textBytes(path);

export const weighSession = ({
  owner,
  user = '',
}: {
  readonly owner: string;
  readonly user?: string | undefined;
}): number => 600 + 2 * (textBytes(owner) + textBytes(user));

export const weighCandidate = ({ name }: Pick<Candidate, 'name'>): number => 900 + 4 * textBytes(name);

/** For the bytes that the registry counts itself, with one for each character. */
export const weighSchemas = (bytes: number): number => 2 * bytes;

export const weighMirrorNote = (key: string, value: string): number => 200 + 3 * (textBytes(key) + textBytes(value));

export const weighMirror = (name: string, { settings, notes }: MirrorState): number =>
  weighConfig(name, settings) + notes.weight;
