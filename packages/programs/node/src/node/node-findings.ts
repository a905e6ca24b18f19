/** Rows of `ottla doctor` that the node words itself, because they are about its own files and settings. */
import { directoryOf, type FileSystem } from '@ottla/base';
import type { NodeFinding } from '@ottla/broker';
import type { LogManager } from '@ottla/log';
import { reserveFileBytesMax, reserveFileShare } from '../limits.ts';
import type { VolumeSpace } from './volumes.ts';

interface Sources {
  readonly logs: Pick<LogManager, 'journalProblem'>;
  readonly otherVolumes: readonly VolumeSpace[];
  /** One sentence for each variable of the environment that has no effect. */
  readonly ignoredVariables: readonly string[];
}

export function nodeFindings({ logs, otherVolumes, ignoredVariables }: Sources): NodeFinding[] {
  const remedy = 'correct or remove the variable, and restart the node';
  return [
    ...journalFindings(logs.journalProblem),
    ...otherVolumes.map(volumeFinding),
    ...ignoredVariables.map((found) => ({ level: 'warning', check: 'variables', found, remedy }) as const),
  ];
}

/** A node creates private directories, but an operator or an earlier version may have created them for everybody. Never rejects. */
export async function openDirectoryFindings(files: FileSystem, directory: string): Promise<NodeFinding[]> {
  const isPublic = async (path: string): Promise<boolean> =>
    (await files.stat(path).catch(() => undefined))?.isPublic === true;
  for (let path = directory; path !== directoryOf(path); path = directoryOf(path))
    if (!(await isPublic(path))) return [];
  if (!(await isPublic(`${directory}/logs`)) && !(await isPublic(`${directory}/metadata`))) return [];
  return [
    {
      level: 'warning',
      check: 'data directory',
      found: `every user of this machine can read the records and credentials in ${directory}, past all ACLs`,
      remedy: 'in that directory, run "chmod -R o-rwx ."',
    },
  ];
}

function journalFindings(problem: LogManager['journalProblem']): NodeFinding[] {
  if (problem === undefined) return [];
  const { event, reason } = problem;
  const found = `journal.${event}: ${reason}; small appends are slower`;
  const then = event === 'failed' ? 'then restart the node' : 'the journal then continues by itself';
  const remedy = `make room on that volume or repair it; ${then}`;
  return [{ level: event === 'not_created' ? 'warning' : 'problem', check: 'journal', found, remedy }];
}

function volumeFinding({ directory, freeBytes, volumeBytes, isShort }: VolumeSpace): NodeFinding {
  const inMebibytes = (bytes: number): number => Math.floor(bytes / 2 ** 20);
  const found = `${inMebibytes(freeBytes)} of ${inMebibytes(volumeBytes)} MiB at ${directory}`;
  if (!isShort) return { level: 'ok', check: 'free space', found, remedy: '' };
  const remedy = 'this volume has no records, so enlarge it, or delete files of other programs there';
  const isFull = freeBytes <= Math.min(reserveFileBytesMax, volumeBytes * reserveFileShare);
  return { level: isFull ? 'problem' : 'warning', check: 'free space', found, remedy };
}
