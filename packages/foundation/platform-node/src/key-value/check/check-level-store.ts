/**
 * Checks a LevelDB store for damage before it is opened. LevelDB opens many damaged stores without an error, continues
 * with the rest of their data, and deletes the files that show the damage. This check changes nothing.
 *
 * | file | damage that LevelDB does not report |
 * |---|---|
 * | `CURRENT` | missing: a new store is created, and the files of the old one are deleted |
 * | `MANIFEST-n` | zeros, or a length beyond the end |
 * | `n.log` | all damage: the rest of a block is skipped, and a missing log is not noticed |
 * | `n.ldb` | all damage except in its index: the checksums of blocks are not checked |
 */
import fs from 'node:fs/promises';
import { isError } from '@ottla/base';
import { type LogContent, readLogFormat } from './log-format.ts';
import { type Manifest, readManifest } from './manifest.ts';
import { damageOfTable } from './table.ts';

/**
 * The file, the position and the kind of the damage in one sentence; undefined if there is none. Rejects if a read
 * fails.
 */
export async function damageOfLevelStore(path: string): Promise<string | undefined> {
  const names = await filesIn(path);
  if (!names.has('CURRENT')) return damageWithoutCurrent(path, names);
  const current = await fs.readFile(`${path}/CURRENT`, 'latin1');
  const name = current.slice(0, -1);
  if (!/^MANIFEST-\d+\n$/.test(current) || !names.has(name))
    return `${path}/CURRENT is damaged: it names no manifest of this directory`;
  const { records, damage } = readLogFormat(await fs.readFile(`${path}/${name}`), () => true);
  if (damage !== undefined) return phrase(`${path}/${name}`, damage);
  const manifest = readManifest(records);
  if (manifest === undefined) return `${path}/${name} is damaged: its records make no sense`;
  return (await damageInTables(path, names, manifest)) ?? (await damageInLogs(path, names, manifest));
}

async function filesIn(path: string): Promise<ReadonlySet<string>> {
  try {
    return new Set(await fs.readdir(path));
  } catch (error) {
    if (isError(error) && 'code' in error && error.code === 'ENOENT') return new Set();
    throw error;
  }
}

/** A crash during the creation of a store leaves only its first manifest, and nothing else that matters. */
function damageWithoutCurrent(path: string, names: ReadonlySet<string>): string | undefined {
  const left = [...names].find((name) => /^(\d+\.(log|ldb|sst)|MANIFEST-0*([2-9]|1\d)\d*)$/.test(name));
  return left === undefined ? undefined : `${path}/CURRENT is missing, although the store has files (${left})`;
}

async function damageInTables(
  path: string,
  names: ReadonlySet<string>,
  { tables }: Manifest,
): Promise<string | undefined> {
  for (const [table, size] of tables) {
    const name = ['ldb', 'sst'].map((ending) => `${sixDigits(table)}.${ending}`).find((each) => names.has(each));
    if (name === undefined) return `${path}/${sixDigits(table)}.ldb is missing`;
    const file = await fs.readFile(`${path}/${name}`);
    if (file.byteLength !== size) return `${path}/${name} is damaged: it has ${file.byteLength} bytes, not ${size}`;
    const at = damageOfTable(file);
    if (at !== undefined) return phrase(`${path}/${name}`, { at, what: 'a block fails its checksum' });
  }
  return undefined;
}

/** Changes are numbered without a gap over all logs. So a missing or truncated log is detected in the next one. */
async function damageInLogs(path: string, names: ReadonlySet<string>, manifest: Manifest): Promise<string | undefined> {
  const { firstLog, previousLog, lastSequence } = manifest;
  if (firstLog > 0 && !names.has(`${sixDigits(firstLog)}.log`)) return `${path}/${sixDigits(firstLog)}.log is missing`;
  const logs = [...names]
    .filter((name) => /^\d+\.log$/.test(name))
    .map((name) => ({ name, number: Number.parseInt(name, 10) }))
    .filter(({ number }) => number >= firstLog || number === previousLog)
    .sort((one, other) => one.number - other.number);
  let next: number | undefined;
  for (const { name } of logs) {
    const { records, damage } = readChanges(await fs.readFile(`${path}/${name}`));
    for (const { at, bytes } of records) {
      const changes = changesOf(bytes);
      if (changes === undefined) return phrase(`${path}/${name}`, { at, what: 'a record makes no sense' });
      if (next === undefined ? changes.first > lastSequence + 1 : changes.first > next)
        return phrase(`${path}/${name}`, { at, what: 'records before this place are missing' });
      next = Math.max(next ?? 0, changes.next);
    }
    if (damage !== undefined) return phrase(`${path}/${name}`, damage);
  }
  return undefined;
}

function readChanges(file: Uint8Array): LogContent {
  return readLogFormat(file, (bytes, last) => {
    const changes = changesOf(bytes);
    return changes !== undefined && changes.first >= (last === undefined ? 1 : (changesOf(last)?.next ?? 1));
  });
}

/** A record in a log begins with the number of its first change (8 bytes) and the number of changes (4 bytes). */
function changesOf(record: Uint8Array): { readonly first: number; readonly next: number } | undefined {
  if (record.byteLength < 12) return undefined;
  const view = new DataView(record.buffer, record.byteOffset, 12);
  const first = view.getUint32(0, true) + view.getUint32(4, true) * 2 ** 32;
  return Number.isSafeInteger(first) ? { first, next: first + view.getUint32(8, true) } : undefined;
}

function phrase(file: string, { at, what }: { readonly at: number; readonly what: string }): string {
  return `${file} is damaged at byte ${at}: ${what}`;
}

function sixDigits(number: number): string {
  return String(number).padStart(6, '0');
}
