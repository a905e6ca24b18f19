/** How many brokers a host runs. */
import { availableParallelism } from 'node:os';
import { quotaCores } from '@ottla/platform-node';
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

/** Node counts the cores on which the process may run, but can miss a quota of cgroup v1, such as that of `docker run --cpus`. */
export function grantedCores(): number {
  return Math.min(availableParallelism(), quotaCores());
}
