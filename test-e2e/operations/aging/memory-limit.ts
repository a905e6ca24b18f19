/** The memory limit of a container for one node. Node and Ottla size themselves by it, and the kernel kills a node that needs more. */
import { existsSync, mkdtempSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import type { Found } from '../../support/requirements.ts';

export interface MemoryLimit {
  /** For `NodeOptions`. */
  readonly wrapper: readonly string[];
  /** Call it when the node has ended. */
  remove(): void;
}

export function createMemoryLimit(bytes: number): Found<MemoryLimit> {
  const missing = { missing: 'a memory limit needs root on Linux, with cgroup v1 or systemd' };
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return missing;
  const own = /^\d+:memory:(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (own !== undefined) return { found: groupBelow(`/sys/fs/cgroup/memory${own}`, bytes) };
  // In cgroup v2, a group with processes cannot have limited groups below it.
  if (!existsSync('/run/systemd/system')) return missing;
  const wrapper = ['systemd-run', '--scope', '--quiet', `--property=MemoryMax=${bytes}`, '--property=MemorySwapMax=0'];
  return { found: { wrapper, remove: () => undefined } };
}

/** The limits of the parent still hold. */
function groupBelow(parent: string, bytes: number): MemoryLimit {
  const group = mkdtempSync(`${parent}/ottla-`);
  writeFileSync(`${group}/memory.limit_in_bytes`, String(bytes));
  writeFileSync(`${group}/memory.swappiness`, '0');
  return { wrapper: ['sh', '-ec', 'echo $$ >"$0/cgroup.procs"; exec "$@"', group], remove: () => rmdirSync(group) };
}
