/** The subdirectories of a host's further brokers: `brokers/1`, `brokers/2` and so on. The first broker has the data directory itself. */

import type { FileSystem } from '@ottla/base';
import { invalidSettings } from '../node-error.ts';
import { wantedBrokers } from '../settings/host-settings.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { dataEntries } from './data-entries.ts';

/** Follows the index in the name of a subdirectory that the supervisor has kept after the removal of its broker. */
export const removedMark = '.removed-';

export function brokersFolderOf(directory: string): string {
  return `${directory}/${dataEntries.brokers}`;
}

export function brokerDirectoryAt(directory: string, index: number): string {
  return index === 0 ? directory : `${brokersFolderOf(directory)}/${index}`;
}

/** The reverse of `brokerDirectoryAt`. */
export function hostDirectoryOf(directory: string): string {
  return directory.replace(/[\\/]brokers[\\/]\d+$/, '');
}

/** The indexes of the further brokers that have a subdirectory, in ascending order. */
export async function furtherBrokersIn(files: FileSystem, directory: string): Promise<readonly number[]> {
  const folder = brokersFolderOf(directory);
  if ((await files.stat(folder))?.kind !== 'directory') return [];
  return (await files.list(folder))
    .filter(({ name }) => /^[1-9]\d?$/.test(name))
    .map(({ name }) => Number(name))
    .sort((one, other) => one - other);
}

/** A node without a supervisor would leave the partitions of the further brokers without their replicas. */
export async function mustBeOnlyBroker(files: FileSystem, directory: string, settings: NodeSettings): Promise<void> {
  const wanted = wantedBrokers(settings.resolved);
  if (wanted !== 'auto' && wanted > 1)
    throw invalidSettings(
      `brokers is ${wanted}, but only "ottla start" runs brokers as processes; in a program, use startCluster`,
    );
  const last = (await furtherBrokersIn(files, directory)).at(-1);
  if (last === undefined) return;
  throw invalidSettings(
    `the directory ${directory} has the data of ${last + 1} brokers; nothing was changed; run them with "ottla start --brokers ${last + 1}", or move all records to the first one with "ottla start --brokers 1"`,
  );
}
