/**
 * After a crash: writes the entries of the journal to their segments, syncs these, and removes the journal. This comes
 * before the recovery of the logs, which finds their files as if each group had been synced there. It may be repeated.
 */
import { directoryOf, type FileHandle, forEachParallel, messageOf } from '@ottla/base';
import { isOutOfFiles } from '../files/file-shortage.ts';
import { isSegmentPath } from '../files/paths.ts';
import { OPEN_PARALLEL_MAX } from '../limits.ts';
import { decodeHeader, decodeRecords, headerBytes, type JournalEntry, type JournalHeader } from './format.ts';
import { journalPaths } from './journal-file.ts';
import {
  JournalError,
  type LinkPorts,
  lockJournalDirectory,
  readLink,
  removeJournalFile,
  removeUnfinished,
} from './journal-link.ts';

/** `path` has the records. It differs from `pathInLogs` if that is a link. */
interface FoundFile extends JournalHeader {
  readonly pathInLogs: string;
  readonly path: string;
}

const withoutRecords =
  'or start without these records: move journal-0 and journal-1 away and never put them back; partitions with other replicas then copy the records again, all others lose them and use their offsets again';
const onlyCopy =
  'may have the only copy on this node of records that were acknowledged in the last seconds before a crash';

/** `onShort` gets the path, below `directory`, of each segment that has lost bytes which the journal does not have. */
export async function replayJournal(
  ports: LinkPorts,
  directory: string,
  onShort: (name: string) => void,
): Promise<void> {
  const { files } = ports;
  const found = await findFiles(ports, directory);
  const linked = found.find(({ path, pathInLogs }) => path !== pathInLogs);
  const lock = linked && (await lockJournalDirectory(files, directoryOf(linked.path)));
  try {
    for (const path of journalPaths(directory)) await removeUnfinished(ports, path);
    await replayFiles(ports, directory, found, onShort);
  } finally {
    await lock?.release();
  }
}

/**
 * The bytes that a replay would write to one segment, in that order. It changes no file. `name` is the path of the segment below
 * `directory`. Throws a `JournalError` if the journal is damaged, or is on a volume that is missing.
 */
export async function journaledBytes(
  ports: LinkPorts,
  directory: string,
  name: string,
): Promise<{ readonly position: number; readonly chunks: readonly Uint8Array[] }[]> {
  if (!isSegmentPath(name)) return [];
  const entries: JournalEntry[][] = [];
  for (const file of await findFiles(ports, directory))
    entries.push(bySegment(await readEntries(ports, file)).get(name) ?? []);
  return runsOf(entries.flat());
}

/** The older file comes first. */
async function findFiles(ports: LinkPorts, directory: string): Promise<FoundFile[]> {
  const { files } = ports;
  const found: FoundFile[] = [];
  for (const pathInLogs of journalPaths(directory)) {
    if ((await files.stat(pathInLogs)) === undefined) continue;
    const path = (await readLink(ports, pathInLogs)) ?? pathInLogs;
    if ((await files.stat(path)) === undefined)
      throw new JournalError(
        `${pathInLogs} says that the journal is in ${path}, which is missing and ${onlyCopy}; mount its volume there, ${withoutRecords}`,
      );
    found.push({ ...(await readHeader(ports, path)), path, pathInLogs });
  }
  // The difference is taken in 32 bits, so that generation 0 follows 2^32 - 1.
  return found.sort((left, right) => (left.generation - right.generation) | 0);
}

async function replayFiles(
  ports: LinkPorts,
  directory: string,
  found: FoundFile[],
  onShort: (name: string) => void,
): Promise<void> {
  // An unused file is removed first, so that the segments get its space on a full volume.
  const [, later] = found;
  if (later !== undefined && (await readEntries(ports, later)).length === 0) found.reverse();
  for (const file of found) {
    const { path, pathInLogs } = file;
    const segments = bySegment(await readEntries(ports, file));
    if (![...segments.keys()].every(isSegmentPath)) throw damaged(path);
    await forEachParallel(segments, OPEN_PARALLEL_MAX, ([name, own]) =>
      restore(ports, `${directory}/${name}`, own, () => onShort(name)),
    );
    await removeJournalFile(ports, pathInLogs, path !== pathInLogs);
    if (segments.size > 0) ports.logger.info('journal.replayed', { path, segments: segments.size });
  }
}

async function readHeader({ files, crc32c }: LinkPorts, path: string): Promise<JournalHeader> {
  const bytes = new Uint8Array(headerBytes);
  await using(files.open(path, 'read'), (file) => file.read(bytes, 0));
  const header = decodeHeader(bytes, crc32c);
  if (header === undefined) throw damaged(path);
  return header;
}

async function readEntries({ files, crc32c }: LinkPorts, file: FoundFile): Promise<JournalEntry[]> {
  const entries = decodeRecords(await files.readFile(file.path), file, crc32c);
  if (entries === undefined) throw damaged(file.path);
  return entries;
}

function damaged(path: string): JournalError {
  return new JournalError(`${path} is damaged, and ${onlyCopy}; restore the file, ${withoutRecords}`);
}

function bySegment(entries: readonly JournalEntry[]): Map<string, JournalEntry[]> {
  const decoder = new TextDecoder('latin1');
  return Map.groupBy(entries, ({ name }) => decoder.decode(name));
}

/** Writes the entries to their segment and syncs it. A missing segment is skipped: it was deleted after they were written. */
async function restore(
  { files, logger }: LinkPorts,
  path: string,
  entries: readonly JournalEntry[],
  onShort: () => void,
): Promise<void> {
  const found = await files.stat(path);
  if (found === undefined) return;
  await using(files.open(path, 'write'), async (file) => {
    let { size } = found;
    for (const { position, chunks, end } of runsOf(entries)) {
      // By INV-JOURNAL-1, somebody has replaced or shortened the file.
      if (position > size) {
        logger.error('journal.segment_short', { path, sizeBytes: size, expectedBytes: position });
        onShort();
        break;
      }
      await file.write(chunks, position);
      size = Math.max(size, end);
    }
    // After a failed sync, the system may take a size for durable that is not.
    await file.truncate(size + 1);
    await file.truncate(size);
    await file.sync();
  }).catch((error: unknown) => {
    if (isOutOfFiles(error)) throw error;
    const what = `the journal has acknowledged records of ${path}, and cannot write them there: ${messageOf(error)}`;
    throw new JournalError(
      `${what}; mend that and start again, or move the directory of this partition away to start without it`,
      { cause: error },
    );
  });
}

/** Joins entries that follow each other in the segment. */
function runsOf(entries: readonly JournalEntry[]): { position: number; end: number; chunks: Uint8Array[] }[] {
  const runs: ReturnType<typeof runsOf> = [];
  for (const { position, bytes, chunks } of entries) {
    let run = runs.at(-1);
    if (run?.end !== position) {
      run = { position, end: position, chunks: [] };
      runs.push(run);
    }
    run.chunks.push(...chunks);
    run.end += bytes;
  }
  return runs;
}

async function using(opening: Promise<FileHandle>, work: (file: FileHandle) => Promise<unknown>): Promise<void> {
  const file = await opening;
  try {
    await work(file);
  } finally {
    await file.close();
  }
}
