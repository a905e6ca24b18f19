/** How many brokers a host runs. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { brokersPerHostMax } from '../limits.ts';
import { wantedBrokers } from '../settings/host-settings.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { autoBytesPerBroker, autoCoresPerBroker } from './limits.ts';

/** What the machine or the container allows. */
interface Resources {
  readonly cores: number;
  readonly systemBytes: number;
}

export const autoRule: string = `each broker needs ${autoCoresPerBroker} cores and ${autoBytesPerBroker / 2 ** 30} GiB; those in the data directory stay`;

/**
 * `staying` has the indexes of the further brokers in the directory that were not told to leave. `auto` keeps them all: a pod that
 * lands on a smaller machine must not begin to copy its records.
 */
export function brokerCount(settings: NodeSettings, resources: Resources, staying: readonly number[]): number {
  const wanted = wantedBrokers(settings.resolved);
  if (wanted !== 'auto') return wanted;
  if (!settings.roles.includes('broker')) return 1;
  const fitting = Math.min(resources.cores / autoCoresPerBroker, resources.systemBytes / autoBytesPerBroker);
  return Math.max(Math.min(Math.floor(fitting), brokersPerHostMax), Math.max(0, ...staying) + 1);
}

/** Node 20 counts the cores on which the process may run, but ignores a quota such as that of `docker run --cpus`. */
export function grantedCores(): number {
  return Math.min(availableParallelism(), quotaCores(readOrEmpty));
}

/** The lowest quota of the cgroup of this process and of those above it, in version 1 or 2. Infinite without one. */
export function quotaCores(read: (path: string) => string): number {
  const quotas = read('/proc/self/cgroup')
    .split('\n')
    .flatMap((line) => {
      const [, controllers, path = ''] = /^\d+:([^:]*):(.*)$/.exec(line) ?? [];
      if (controllers === '') return foldersOf('/sys/fs/cgroup', path).map((at) => read(`${at}/cpu.max`).split(' '));
      if (controllers?.split(',').includes('cpu') !== true) return [];
      const folders = foldersOf('/sys/fs/cgroup/cpu', path);
      return folders.map((at) => [read(`${at}/cpu.cfs_quota_us`), read(`${at}/cpu.cfs_period_us`)]);
    });
  // "No quota" is `max` in version 2, and -1 in version 1.
  return Math.min(...quotas.map(([quota, period]) => Number(quota) / Number(period)).filter((cores) => cores > 0));
}

/** A container may have its own group mounted at the root, while `path` is the one of the machine. */
function foldersOf(root: string, path: string): readonly string[] {
  const names = [root, ...path.split('/').filter((name) => name !== '')];
  return names.map((_, index) => names.slice(0, index + 1).join('/'));
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // This system has no cgroups, or this group has no such controller.
    return '';
  }
}
