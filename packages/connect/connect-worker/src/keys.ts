/** The keys of Connect in the coordination service. `cluster/store.ts` lists the folders. */
import { isUnauthorized } from '@ottla/client-core';
import type { Coordination, Key } from '@ottla/coordination';

export function keyPathOf(group: string, folder: string, name: string, part?: string | number): string {
  const escaped = name.replace(/[%/]/g, encodeURIComponent);
  return `/connect/${group}/${folder}/${escaped}${part === undefined ? '' : `/${part}`}`;
}

/** By the rest of their paths. The user of `ottla connect run` needs no right on keys, and then sees none. */
export async function keysBelow(coordination: Coordination, prefix: string): Promise<Map<string, Key>> {
  const keys = new Map<string, Key>();
  try {
    for await (const key of coordination.list(prefix)) keys.set(key.path.slice(prefix.length), key);
  } catch (error) {
    if (!isUnauthorized(error)) throw error;
  }
  return keys;
}

/** Deletes the keys below a prefix: those whose paths go on with these `names`, or all. */
export async function deleteKeys(coordination: Coordination, prefix: string, names?: readonly string[]): Promise<void> {
  for (const [name, { path }] of await keysBelow(coordination, prefix))
    if (names?.includes(name) ?? true) await coordination.delete(path);
}
