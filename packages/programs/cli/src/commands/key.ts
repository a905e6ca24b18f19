/**
 * `ottla key get, put, list, delete, watch`: the keys in which applications store configuration and register
 * themselves.
 */

import { counted } from '@ottla/base';
import type { Coordination, Key } from '@ottla/coordination';
import type { Command } from 'commander';
import { readUpTo } from '../files/input-file.ts';
import { replaceFile } from '../files/replace-file.ts';
import { homePath } from '../input/home-path.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { keyValueBytesMax } from '../limits.ts';
import { jsonField } from '../output/format.ts';
import { jsonText, notice, printLines } from '../output/print.ts';
import { writeOut } from '../output/standard-streams.ts';
import { table } from '../output/table.ts';
import { isPlainText, shortValue } from '../output/value.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, printOutcome } from './client-options.ts';
import { deleteBelow, deleteOne } from './key-deletion.ts';
import { addKeyWatchCommand } from './key-watch.ts';
import { missingKey } from './missing-key.ts';
import { withCoordination } from './with-coordination.ts';

export function addKeyCommands(program: Command): void {
  const key = program
    .command('key')
    .description(
      'read, write, list, delete and watch coordination keys, such as /config/greeting, which hold small values',
    );
  clientCommand(key, 'get <path>')
    .description('print the value of a key, byte for byte')
    .option('--output <file>', 'write the value to this file; use - to force standard output, even on a terminal')
    .action(get);
  clientCommand(key, 'put <path> [value]')
    .description('write a key; if you omit the value, it is read from standard input')
    .option('--file <path>', 'read the value from this file')
    .option('--if-absent', 'write only if the key does not exist')
    .option('--if-revision <number>', 'write only if the key was last written at this revision', wholeNumber(1))
    .addHelpText('after', '\nPut -- before a value that starts with a dash, as in: ottla key put /offset -- -5')
    .action(put);
  clientCommand(key, 'list [prefix]')
    .description('show the keys with this prefix (default: all keys)')
    .option('--keys-only', 'omit the values')
    .option('--count', 'print only the number of keys')
    .option('--limit <count>', 'stop after this many keys', wholeNumber(1))
    .action(list);
  clientCommand(key, 'delete <path...>')
    .description('delete keys')
    .option('--prefix', 'delete all keys with this prefix; /jobs/ means all keys below /jobs')
    .option('--force', "also delete keys that belong to a running client's session")
    .action(remove);
  addKeyWatchCommand(key);
}

async function get(path: string, flags: ClientFlags & { readonly output?: string }): Promise<void> {
  const key = await withCoordination(flags, async (coordination) => {
    return (await coordination.get(path)) ?? Promise.reject(await missingKey(coordination, path));
  });
  const { value } = key;
  if (flags.output !== undefined && flags.output !== '-') {
    const file = homePath('--output', flags.output);
    await replaceFile(file, (append) => append(value));
    printOutcome(flags, `${file} has the value of ${path}: ${counted(value.byteLength, 'byte')}`, {
      path,
      file,
      bytes: value.byteLength,
    });
  } else if (flags.json === true) printOutcome(flags, '', keyJson(key));
  else if (flags.output === '-' || !process.stdout.isTTY) await writeOut(value);
  else if (isPlainText(value)) await writeOut(`${Buffer.from(value).toString('utf8')}\n`);
  else
    throw new Error(
      `the value of ${path} is binary (${counted(value.byteLength, 'byte')}) and not shown in a terminal; write it to a file with --output FILE, or add --json`,
    );
}

interface PutFlags extends ClientFlags {
  readonly file?: string;
  readonly ifAbsent?: boolean;
  readonly ifRevision?: number;
}

async function put(path: string, text: string | undefined, flags: PutFlags): Promise<void> {
  if (flags.ifAbsent === true && flags.ifRevision !== undefined)
    throw new UsageError('--if-absent and --if-revision exclude each other; give one of them');
  const file = flags.file === undefined ? undefined : homePath('--file', flags.file);
  const value = await valueFrom(text, file);
  const key = await withCoordination(flags, (coordination) => write(coordination, path, value, flags));
  const { version, createRevision, modRevision, sessionId } = key;
  const stays = sessionId === 0 ? '' : `; it still ends with session ${sessionId}`;
  const done = `${version === 1 ? 'created' : 'wrote'} ${path}: ${counted(value.byteLength, 'byte')}, revision ${modRevision}${stays}`;
  printOutcome(flags, done, { path, bytes: value.byteLength, version, createRevision, modRevision, sessionId });
}

/** The value, byte for byte: from the command line, a file, or else standard input. */
async function valueFrom(text: string | undefined, file: string | undefined): Promise<Uint8Array> {
  if (text !== undefined && file !== undefined)
    throw new UsageError('the value is given twice, on the command line and with --file; give one of them');
  if ((text ?? file) === undefined && process.stdin.isTTY) notice('type the value; Ctrl-D on an empty line ends');
  const value = text === undefined ? await readUpTo(file, keyValueBytesMax) : Buffer.from(text, 'utf8');
  if (value.byteLength <= keyValueBytesMax) return value;
  throw new UsageError(
    `the value has more than ${keyValueBytesMax} bytes, the most that a key can have; nothing was written. Keep it elsewhere, and its address in the key`,
  );
}

/** A key of a session remains in that session. Otherwise a service would remain registered after its end. */
async function write(coordination: Coordination, path: string, value: Uint8Array, flags: PutFlags): Promise<Key> {
  for (;;) {
    const seen = await coordination.get(path);
    if (flags.ifAbsent === true && seen !== undefined)
      throw new Error(`${path} already exists, last written at revision ${seen.modRevision}; nothing was written`);
    if (flags.ifRevision !== undefined && seen?.modRevision !== flags.ifRevision) {
      const now = seen === undefined ? 'the key does not exist' : `it was last written at revision ${seen.modRevision}`;
      throw new Error(`${path} is not at revision ${flags.ifRevision}: ${now}; nothing was written`);
    }
    const written = await coordination.compareAndSet(path, seen, value);
    if (written !== undefined) return written;
  }
}

interface ListFlags extends ClientFlags {
  readonly keysOnly?: boolean;
  readonly count?: boolean;
  readonly limit?: number;
}

async function list(prefix = '/', flags: ListFlags): Promise<void> {
  await withCoordination(flags, async (coordination) => {
    if (flags.count === true) {
      const count = await coordination.count(prefix);
      printOutcome(flags, String(count), { prefix, count });
    } else if (flags.json === true) await listJson(coordination, prefix, flags);
    else await listTable(coordination, prefix, flags);
  });
}

/** The number of keys per page of a list. */
const pageSize = 1_000;

async function* pagesOf(
  coordination: Coordination,
  prefix: string,
  { keysOnly = false, limit = Infinity }: ListFlags,
): AsyncGenerator<readonly Key[], void, undefined> {
  let page: Key[] = [];
  let left = limit;
  for await (const key of coordination.list(prefix, { keysOnly, pageSize: Math.min(pageSize, limit) })) {
    page.push(key);
    left -= 1;
    if (left === 0) break;
    if (page.length < pageSize) continue;
    yield page;
    page = [];
  }
  if (page.length > 0) yield page;
}

async function listJson(coordination: Coordination, prefix: string, flags: ListFlags): Promise<void> {
  let before = '[';
  for await (const page of pagesOf(coordination, prefix, flags)) {
    const keys = page.map((key) => jsonText(flags.keysOnly === true ? { ...key, value: undefined } : keyJson(key)));
    await writeOut(before + keys.join(','));
    before = ',';
  }
  await writeOut(before === '[' ? '[]\n' : ']\n');
}

async function listTable(coordination: Coordination, prefix: string, flags: ListFlags): Promise<void> {
  const withValues = flags.keysOnly !== true;
  const head = ['path', 'revision', 'version', 'session', ...(withValues ? ['bytes', 'value'] : [])];
  let isFirst = true;
  for await (const page of pagesOf(coordination, prefix, flags)) {
    const rows = page.map(({ path, modRevision, version, sessionId, value }) => {
      const numbers = [path, modRevision, version, sessionId === 0 ? '-' : sessionId];
      return withValues ? [...numbers, value.byteLength, shortValue(value)] : numbers;
    });
    const text = table(head, rows);
    await writeOut(isFirst ? text : text.slice(text.indexOf('\n') + 1));
    isFirst = false;
  }
  if (isFirst) printLines(prefix === '/' ? 'there are no keys' : `no key begins with ${prefix}`);
}

function keyJson({ value, ...key }: Key): object {
  return { ...key, ...jsonField('value', value) };
}

interface DeleteFlags extends ClientFlags {
  readonly prefix?: boolean;
  readonly force?: boolean;
}

async function remove(paths: readonly string[], flags: DeleteFlags): Promise<void> {
  const force = flags.force === true;
  await withCoordination(flags, async (coordination) => {
    let deleted = 0;
    for (const path of paths) {
      const count = flags.prefix === true ? await deleteBelow(coordination, path, force) : 1;
      if (flags.prefix !== true) await deleteOne(coordination, path, force);
      deleted += count;
      const what = flags.prefix === true ? `${counted(count, 'key')} that began with ${path}` : path;
      if (flags.json !== true) printLines(`deleted ${what}`);
    }
    if (flags.json === true) printOutcome(flags, '', { deleted });
  });
}
