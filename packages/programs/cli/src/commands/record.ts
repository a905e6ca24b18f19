/** `ottla record`: prints the last record of a key or its history, and follows it. */
import { ClosedError, type KeyedTopic, type KeyRecord, serdes } from '@ottla/keys';
import { type Command, Option } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { recordFormat, recordJson } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { writeOut } from '../output/standard-streams.ts';
import type { Decoding } from '../reading/decoding.ts';
import { addRecordAppendCommand } from './record-append.ts';
import { addRecordDumpCommand } from './record-dump.ts';
import { type Bytes, type KeyFlags, keyBytes, keyCommand, lifeIdHelp, withKeyedTopic } from './record-key.ts';
import { registryOf } from './registry-flags.ts';

interface ReadFlags extends KeyFlags {
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
  readonly format?: string;
  readonly decode?: boolean;
  readonly after?: number;
  readonly before?: number;
  readonly backwards?: boolean;
  readonly skipDeleted?: boolean;
  readonly limit?: number;
}

const defaultFormat = '%o %s\\n';

/** Adds the commands. */
export function addRecordCommands(program: Command): void {
  const record = program
    .command('record')
    .description(
      'the records of one key, in a topic with key.index.enable=true: read, follow and append them; or those of a file',
    );
  withOutputFlags(keyCommand(record, 'last', 'print the position and the value of the last record of a key')).action(
    last,
  );
  withRangeFlags(keyCommand(record, 'history', 'print the records of a key, the oldest first'))
    .option('--before <position>', 'only records before this position', wholeNumber(0))
    .option('--backwards', 'the newest first')
    .action(history);
  withRangeFlags(
    keyCommand(record, 'follow', 'print the records of a key, and then each new one; stop with Ctrl-C'),
  ).action(follow);
  addRecordAppendCommand(record);
  addRecordDumpCommand(record);
}

function withOutputFlags(command: Command): Command {
  return command
    .addOption(
      new Option(
        '--isolation-level <level>',
        'read_uncommitted also prints the records of open and aborted transactions',
      )
        .choices(['read_committed', 'read_uncommitted'])
        .default('read_committed'),
    )
    .option('--format <text>', `as for ottla consume; %o is the position (default: "${defaultFormat}")`)
    .option('--decode', 'print values that have a schema as JSON');
}

function withRangeFlags(command: Command): Command {
  return withOutputFlags(command)
    .option('--limit <count>', 'stop after this many records', wholeNumber(1))
    .option('--after <position>', 'only records after this position', wholeNumber(0))
    .option('--life-id <id>', lifeIdHelp)
    .option('--skip-deleted', 'continue if retention has deleted offsets that were not read');
}

async function last(name: string, key: string, flags: ReadFlags): Promise<void> {
  const range = { partition: flags.partition, backwards: true, limit: 1 };
  const count = await printRecords(name, key, flags, (topic, bytes) => topic.history(bytes, range));
  if (count === 0) throw Object.assign(new Error(noRecord(name, key, flags)), { code: 'noRecord' });
}

async function history(name: string, key: string, flags: ReadFlags): Promise<void> {
  const { partition, after, before, lifeId, backwards, skipDeleted, limit } = flags;
  const range = { partition, after, before, lifeId, backwards, skipDeleted, limit };
  const count = await printRecords(name, key, flags, (topic, bytes) => topic.history(bytes, range));
  if (count === 0 && flags.json !== true) notice(noRecord(name, key, flags));
}

async function follow(name: string, key: string, flags: ReadFlags): Promise<void> {
  const { partition, after, lifeId, skipDeleted } = flags;
  await printRecords(name, key, flags, (topic, bytes) =>
    topic.follow(bytes, { partition, after, lifeId, skipDeleted }),
  );
}

function noRecord(name: string, key: string, { partition, after, before }: ReadFlags): string {
  const where = partition === undefined ? `topic ${name}` : `partition ${name}-${partition}`;
  return `key ${JSON.stringify(key)} of ${where} has no record${(after ?? before) === undefined ? '' : ' in this range'}`;
}

/** Resolves with their number, or with undefined if Ctrl-C has left the result incomplete. */
async function printRecords(
  name: string,
  typedKey: string,
  flags: ReadFlags,
  read: (topic: KeyedTopic<Bytes>, key: Uint8Array) => AsyncIterable<KeyRecord<Bytes>>,
): Promise<number | undefined> {
  const key = keyBytes(typedKey, flags);
  const { format, deserializers } = await decodingOf(flags);
  const serde = { ...serdes.bytes, ...deserializers?.valueDeserializer };
  let count = 0;
  try {
    await withKeyedTopic(name, flags, { serde, isolationLevel: flags.isolationLevel }, async (topic) => {
      for await (const record of read(topic, key)) {
        await writeOut(format({ ...record, topic: name, key, offset: record.position }));
        count += 1;
        if (count === flags.limit) break;
      }
    });
    return count;
  } catch (error) {
    if (!(error instanceof ClosedError)) throw error;
    process.exitCode = 130;
    return undefined;
  }
}

async function decodingOf(flags: ReadFlags): Promise<Decoding> {
  const format = flags.json === true ? 'json' : recordFormat(flags.format ?? defaultFormat);
  if (flags.decode === true) return (await import('../reading/decoding.ts')).decoding(await registryOf(flags), format);
  return { format: format === 'json' ? (record) => Buffer.from(recordJson(record)) : format };
}
