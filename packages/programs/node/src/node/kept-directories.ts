/** What a recovery, the removal of a broker or a start from an older copy has left in the data directory. Only an operator deletes it. */

import { type FileSystem, messageOf, type Platform, waitAtMost } from '@ottla/base';
import { type NodeFinding, olderCopyPrefix } from '@ottla/broker';
import { setAsideListMsMax } from '../limits.ts';
import { dataEntries } from './data-entries.ts';
import { brokersFolderOf, removedMark } from './further-brokers.ts';
import { setAsideStores } from './metadata-repair.ts';

/** The name of the old metadata store after `ottla recover`. Further ones get a number. */
export const beforeRecoveryName: string = dataEntries.metadataBeforeRecovery;

const check = 'kept directories';

/** Returns the examination. If the disk hangs, it repeats its last result, and the disk probe reports the disk. */
export function watchKeptDirectories(
  { files, timers }: Pick<Platform, 'files' | 'timers'>,
  directory: string,
): () => Promise<readonly NodeFinding[]> {
  let findings: readonly NodeFinding[] = [];
  let reading: Promise<void> | undefined;
  return async () => {
    reading ??= findKept(files, directory)
      .catch((error: unknown) => [warning(`${directory} cannot be listed: ${messageOf(error)}`, 'check the disk')])
      .then((found) => {
        findings = found;
        reading = undefined;
      });
    await waitAtMost(timers, setAsideListMsMax, reading);
    return findings;
  };
}

/** For `ottla standby status`. A directory that cannot be listed may have such paths, so it is returned instead. */
export async function keptPaths(files: FileSystem, directory: string): Promise<readonly string[]> {
  try {
    const { stores, brokers, olderCopies } = await listKept(files, directory);
    return [...stores, ...brokers, ...olderCopies, ...(await setAsideStores(files, directory))];
  } catch {
    return [directory];
  }
}

async function listKept(
  files: FileSystem,
  directory: string,
): Promise<Record<'stores' | 'brokers' | 'olderCopies', string[]>> {
  return {
    stores: await pathsIn(files, directory, (name) => name.startsWith(beforeRecoveryName)),
    brokers: await pathsIn(files, brokersFolderOf(directory), (name) => name.includes(removedMark)),
    olderCopies: await pathsIn(files, `${directory}/logs`, (name) => name.startsWith(olderCopyPrefix)),
  };
}

async function findKept(files: FileSystem, directory: string): Promise<NodeFinding[]> {
  const { stores, brokers, olderCopies } = await listKept(files, directory);
  return [
    ...olderCopies.map((path) => ({
      ...warning(
        `the node has started from an older copy of its directory, and may have lost records of the topics listed in ${path}`,
        'see "ottla manual a-cloned-or-reverted-directory"; delete that file when you have checked these topics',
      ),
      check: 'older copy',
    })),
    ...stores.map((path) =>
      warning(
        `"ottla recover" has kept the earlier metadata in ${path}`,
        'delete that directory if you miss no topics, users or keys; the node may run meanwhile',
      ),
    ),
    ...brokers.map((path) =>
      warning(
        `the files of a removed broker are in ${path}, because they may have records that the cluster lacks`,
        '"ottla record dump FILE" prints a .log file; delete that directory if you miss no records',
      ),
    ),
  ];
}

async function pathsIn(files: FileSystem, folder: string, isKept: (name: string) => boolean): Promise<string[]> {
  if ((await files.stat(folder))?.kind !== 'directory') return [];
  const names = (await files.list(folder)).map(({ name }) => name).filter(isKept);
  return names.sort().map((name) => `${folder}/${name}`);
}

function warning(found: string, remedy: string): NodeFinding {
  return { level: 'warning', check, found, remedy };
}
