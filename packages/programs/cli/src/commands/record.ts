/** `ottla record`: prints the last record of a key or its history, and follows it. Its other commands have their own files. */

import { ClosedError, type KeyedTopic, type KeyRecord, serdes } from '@ottla/keys';
import type { Command } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import type { Bytes } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { writeOut } from '../output/standard-streams.ts';
import { type DecodeFlags, decodingOf, isolationLevelOption } from './consume-flags.ts';
import { addRecordAppendCommand } from './record-append.ts';
import { addRecordDumpCommand } from './record-dump.ts';
import { type KeyFlags, keyBytes, keyCommand, lifeIdHelp, withKeyedTopic } from './record-key.ts';
import { addRecordResendCommand } from './record-resend.ts';

interface ReadFlags extends KeyFlags, DecodeFlags {
  readonly after?: number;
  readonly before?: number;
  readonly backwards?: boolean;
  readonly skipDeleted?: boolean;
  readonly limit?: number;
}

const defaultFormat = '%o %s\\n';

export function addRecordCommands(program: Command): void {
  const record = program
    .command('record')
    .description(
      "read, follow and append one key's records in a topic with key.index.enable=true, resend dead letters, or dump a log file",
    );
  withOutputFlags(keyCommand(record, 'last', "print the position and value of a key's last record")).action(last);
  withRangeFlags(keyCommand(record, 'history', "print a key's records, oldest first"))
    .option('--before <position>', 'print only records before this position', wholeNumber(0))
    .option('--backwards', 'print the newest records first')
    .action(history);
  withRangeFlags(
    keyCommand(record, 'follow', "print a key's records, and then each new one as it arrives; stop with Ctrl-C"),
  ).action(follow);
  addRecordAppendCommand(record);
  addRecordResendCommand(record);
  addRecordDumpCommand(record);
}

function withOutputFlags(command: Command): Command {
  return command
    .addOption(isolationLevelOption())
    .option(
      '--format <text>',
      `the output format, as in "ottla consume"; %o is the position (default: "${defaultFormat}")`,
    )
    .option('--decode', 'decode values that have a schema, and print them as JSON');
}

function withRangeFlags(command: Command): Command {
  return withOutputFlags(command)
    .option('--limit <count>', 'stop after this many records', wholeNumber(1))
    .option('--after <position>', 'print only records after this position', wholeNumber(0))
    .option('--life-id <id>', lifeIdHelp)
    .option('--skip-deleted', 'continue even if retention has deleted offsets that have not been read yet');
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
  const { format, deserializers } = await decodingOf(flags, () => flags.format ?? defaultFormat);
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
