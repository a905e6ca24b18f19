/** `ottla record resend`: writes dead letters back to their topics, as their producers wrote them. */
import { counted, printable, silentLogger } from '@ottla/base';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { type Command, Option } from 'commander';
import { canAsk, confirmOnTerminal } from '../input/confirmation.ts';
import { timeFrom } from '../input/time.ts';
import { wholeNumber } from '../input/typed-values.ts';
import { noticeInterruption, progressOutput } from '../output/print.ts';
import { startProgress } from '../output/progress.ts';
import { readLetters } from '../resending/letters.ts';
import { type Producers, Resending } from '../resending/resending.ts';
import { ResentOffsets } from '../resending/resent-offsets.ts';
import { UsageError } from '../usage-error.ts';
import {
  type ClientFlags,
  clientCommand,
  clientOptionsOf,
  printOutcome,
  requireRunningCluster,
  withAdmin,
} from './client-options.ts';
import { chosenPartitions, collectPartitions } from './consume-flags.ts';

interface ResendFlags extends ClientFlags {
  readonly to?: string;
  readonly partition: readonly number[];
  readonly offset?: number;
  readonly time?: string;
  readonly maxMessages?: number;
  readonly group?: string;
  readonly again?: boolean;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

/** The largest copy in bytes. It is far above the producer's default, so that the limit of the topic decides. */
const copyBytesMax = 33_554_432;

export function addRecordResendCommand(record: Command): void {
  clientCommand(record, 'resend <topic>')
    .description(
      'write dead letters back to the topic and partition that they came from, as their producers wrote them',
    )
    .option('--to <topic>', 'write the records to this topic instead of the one in their headers')
    .option(
      '--partition <number>',
      'read only this partition; for several, use commas or repeat the flag',
      collectPartitions,
      [],
    )
    .option('--offset <number>', 'start at this offset in every partition', wholeNumber(0))
    .addOption(
      new Option(
        '--time <when>',
        'start at the first record at or after this time, such as 2h or an ISO date',
      ).conflicts('offset'),
    )
    .option('--max-messages <count>', 'resend at most this many records', wholeNumber(1))
    .option('--again', 'also resend the records that an earlier run has resent')
    .option('--group <name>', 'the consumer group that remembers the resent records (default: ottla-resend.<topic>)')
    .option('--dry-run', 'count the records for each destination, and write nothing')
    .option('--yes', 'do not ask before writing to the topics that the headers name')
    .action(resend);
}

async function resend(topic: string, flags: ResendFlags): Promise<void> {
  const timestamp = flags.time === undefined ? undefined : timeFrom(flags.time, Date.now());
  await requireRunningCluster(flags);
  const client = { ...clientOptionsOf(flags), logger: silentLogger };
  const groupId = flags.group ?? `ottla-resend.${topic}`;
  const consumer = new Consumer({ ...client, groupId, enableAutoCommit: false });
  const coordination = new Coordination(client);
  try {
    const partitions = await chosenPartitions(consumer, topic, flags.partition);
    const [described] = await withAdmin(flags, (admin) => admin.describeTopics([topic]));
    const path = `/resend/${topic}/${encodeURIComponent(groupId)}`;
    const copy = { coordination, path, topicId: described?.topicId ?? '' };
    const resending = new Resending({
      read: () => readLetters(client, { partitions, offset: flags.offset, timestamp }),
      resent: new ResentOffsets(consumer, await consumer.partitionsFor(topic), copy),
      partitionCountOf: async (name) => (await consumer.partitionsFor(name)).length,
      target: flags.to,
      again: flags.again === true,
      lettersMax: flags.maxMessages ?? Infinity,
    });
    await resending.plan();
    if (flags.dryRun === true || resending.planned.topics.size === 0) report(resending, flags);
    else await write(topic, resending, flags);
  } finally {
    await Promise.all([consumer.close(), coordination.close()]);
  }
}

async function write(topic: string, resending: Resending, flags: ResendFlags): Promise<void> {
  // Any producer can write the headers, and the copies are written with the user's permissions.
  if (flags.yes !== true && flags.to === undefined) {
    const copies = printable(copiesText(resending.planned.topics));
    if (!canAsk()) throw new UsageError(`this would resend ${copies}; add --yes to write them`);
    await confirmOnTerminal(`Resend ${copies}? Every group that reads there gets them.`, 'nothing was resent');
  }
  const options = { ...clientOptionsOf(flags), maxRequestSize: copyBytesMax };
  const producers: Producers = {
    none: new Producer(options),
    gzip: new Producer({ ...options, compressionType: 'gzip' }),
  };
  const progress = progressOutput().isTerminal && flags.json !== true ? startProgress(topic) : undefined;
  const stopping = new AbortController();
  const stop = (): void => {
    noticeInterruption('stopping after the records that are being written; run the command again for the rest');
    process.exitCode = 130;
    stopping.abort();
  };
  process.once('SIGINT', stop);
  try {
    await resending.write(producers, progress, stopping.signal);
  } finally {
    process.off('SIGINT', stop);
    await Promise.all([producers.none.close(), producers.gzip.close()]);
    progress?.finish();
    report(resending, flags);
  }
}

function report({ planned, written }: Resending, flags: ResendFlags): void {
  const { alreadyResent, omitted, withoutPartition } = planned;
  const dryRun = flags.dryRun === true;
  const counts = dryRun ? planned.topics : written;
  const lines = [`${dryRun ? 'would resend' : 'resent'} ${copiesText(counts)}`];
  if (alreadyResent > 0)
    lines.push(`skipped ${counted(alreadyResent, 'record')} resent earlier; --again includes them`);
  if (omitted > 0)
    lines.push(`left out ${counted(omitted, 'dead letter')} without the record's bytes; read those at their origin`);
  if (withoutPartition > 0)
    lines.push(
      `the key chooses the partition of ${counted(withoutPartition, 'record')}, because the original one does not exist`,
    );
  const topics = [...counts].map(([topic, records]) => ({ topic, records }));
  const records = topics.reduce((sum, one) => sum + one.records, 0);
  printOutcome(flags, lines, { dryRun, records, topics, alreadyResent, omitted, withoutPartition });
}

function copiesText(counts: ReadonlyMap<string, number>): string {
  return [...counts].map(([topic, count]) => `${counted(count, 'record')} to ${topic}`).join(', ') || 'no records';
}
