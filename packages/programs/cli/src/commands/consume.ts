/** `ottla consume`: prints records of a topic, from the beginning, an offset, a time, or the end. */

import { silentLogger } from '@ottla/base';
import { Consumer, LastRecords } from '@ottla/consumer';
import { type Command, InvalidArgumentError } from 'commander';
import { timeFrom } from '../input/time.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { type Bytes, defaultFormat, type RecordFormat } from '../output/format.ts';
import { notice } from '../output/print.ts';
import { writeOut } from '../output/standard-streams.ts';
import { Fault } from '../output/trouble.ts';
import { Reading } from '../reading/reading.ts';
import { UsageError } from '../usage-error.ts';
import { clientOptionsOf } from './client-options.ts';
import {
  type ConsumeFlags,
  chosenPartitions,
  collectPartitions,
  decodingOf,
  isolationLevelOption,
} from './consume-flags.ts';
import { consumeAsMember } from './consume-group.ts';
import { registryCommand } from './registry-flags.ts';

/** The longest wait of one poll in milliseconds. Ctrl-C ends it at once. */
const pollMs = 250;

/** The time limit in milliseconds for a node to return an offset. */
const requestTimeoutMs = 10_000;

export function addConsumeCommand(program: Command): void {
  registryCommand(program, 'consume <topic>')
    .description("print a topic's records (default: only new ones)")
    .option(
      '--group <name>',
      'join this consumer group, share the partitions with its other members, and commit the offsets of printed records',
    )
    .option(
      '--partition <number>',
      'read only this partition; for several, use commas or repeat the flag',
      collectPartitions,
      [],
    )
    .option(
      '--from-beginning',
      'start at the first record; a --group does so anyway in partitions without a committed offset',
    )
    .option(
      '--offset <number>',
      'start at this offset in every partition; also accepts earliest, latest, or a negative number, such as -5 for the last 5 records of each partition (below -10000, the number counts offsets instead of records)',
      offsetFrom,
    )
    .option(
      '--time <when>',
      'start at the first record at or after this time: an ISO date (UTC when it has no time zone), milliseconds since 1970, or an age such as 2h',
    )
    .addOption(isolationLevelOption())
    .option('--exit-at-end', 'exit after reading the records that existed when the command started')
    .option('--max-messages <count>', 'stop after this many records', wholeNumber(1))
    .option(
      '--format <text>',
      'the output format: %t topic, %p partition, %o offset, %T timestamp, %D date, %k key, %s value, %K key length, %S value length, %h headers, \\n newline, \\t tab (default: "%s\\n")',
    )
    .option('--key-separator <text>', "print each record's key before its value, separated by this text")
    .option('--decode', 'decode keys and values that have a schema, and print them as JSON')
    .action(consume);
}

async function consume(topic: string, flags: ConsumeFlags): Promise<void> {
  mustHaveOneStart(flags);
  const { format, deserializers } = await decodingOf(flags, () => formatOf(flags));
  if (flags.group !== undefined) {
    await consumeAsMember(topic, flags, format, deserializers);
    return;
  }
  const timestamp = flags.time === undefined ? undefined : timeFrom(flags.time, Date.now());
  const consumer = new Consumer<Bytes, Bytes>({
    ...clientOptionsOf(flags),
    autoOffsetReset: flags.fromBeginning === true || flags.offset === 'earliest' ? 'earliest' : 'latest',
    isolationLevel: flags.isolationLevel,
    ...deserializers,
    maxPollRecords: 2000,
    requestTimeoutMs,
    // The command reports faults itself.
    logger: silentLogger,
  });
  const counter =
    typeof flags.offset === 'number' && flags.offset < 0
      ? new Consumer({
          ...clientOptionsOf(flags),
          autoOffsetReset: 'earliest',
          isolationLevel: flags.isolationLevel,
          fetchMaxWaitMs: 10,
          requestTimeoutMs,
          logger: silentLogger,
        })
      : undefined;
  const stop = (): void => {
    void consumer.close();
  };
  process.once('SIGINT', stop);
  try {
    const partitions = await chosenPartitions(consumer, topic, flags.partition);
    const range = {
      offset: typeof flags.offset === 'number' ? flags.offset : undefined,
      lastRecords: counter && new LastRecords(counter),
      timestamp,
      exitAtEnd: flags.exitAtEnd === true,
      notify: notice,
    };
    await printRecords(consumer, new Reading(consumer, partitions, range), { maxMessages: flags.maxMessages, format });
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'closed')) throw error;
  } finally {
    process.off('SIGINT', stop);
    await Promise.all([consumer.close(), counter?.close()]);
  }
}

async function printRecords(
  consumer: Consumer<Bytes, Bytes>,
  reading: Reading,
  how: { readonly maxMessages: number | undefined; readonly format: RecordFormat },
): Promise<void> {
  const fault = new Fault(notice, 'read');
  let left = how.maxMessages ?? Infinity;
  while (left > 0 && !reading.isDone()) {
    const polled = await consumer.poll(pollMs);
    const printed = polled.filter((record) => reading.includes(record)).slice(0, left);
    left -= printed.length;
    if (printed.length > 0) await writeOut(Buffer.concat(printed.map((record) => how.format(record))));
    fault.check(consumer.unreachable());
    if (polled.length === 0) reading.failIfUnavailable();
  }
}

function mustHaveOneStart(flags: ConsumeFlags): void {
  const given = [flags.fromBeginning === true, flags.offset !== undefined, flags.time !== undefined].filter(Boolean);
  if (given.length > 1)
    throw new UsageError('--from-beginning, --offset and --time exclude each other; give one of them');
}

function formatOf({ format, keySeparator }: ConsumeFlags): string {
  if (keySeparator === undefined) return format ?? defaultFormat;
  if (format !== undefined) throw new UsageError('--format and --key-separator exclude each other; give one of them');
  return `%k${keySeparator.replaceAll('%', '%%')}${defaultFormat}`;
}

function offsetFrom(text: string): number | 'earliest' | 'latest' {
  const name = text.trim().toLowerCase();
  if (name === 'earliest' || name === 'latest') return name;
  if (/^-[1-9]\d*$/.test(name)) return -wholeNumber(1)(name.slice(1));
  try {
    return wholeNumber(0)(text);
  } catch {
    throw new InvalidArgumentError('it must be a whole number, earliest, latest, or -5 for the last 5 records');
  }
}
