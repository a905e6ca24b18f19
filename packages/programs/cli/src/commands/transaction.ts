/** `ottla transaction list, describe, abort`. */

import type { TransactionDescription, TransactionListing, TransactionListings } from '@ottla/admin';
import { type Command, InvalidArgumentError } from 'commander';
import { durationText } from '../output/duration-text.ts';
import { printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, type Columns, clientCommand, print, printOutcome, withAdmin } from './client-options.ts';
import { forEachName, reportFailure } from './each-name.ts';

interface AbortFlags extends ClientFlags {
  readonly topic?: string;
  readonly partition?: number;
  readonly startOffset?: number;
}

const columns: Columns<TransactionListing> = {
  'transactional id': ({ transactionalId }) => transactionalId,
  state: ({ state }) => state,
  producer: ({ producerId }) => producerId,
  epoch: ({ producerEpoch }) => producerEpoch,
  begun: ({ startTimeMs }) => (startTimeMs < 0 ? '-' : new Date(startTimeMs).toISOString()),
  timeout: ({ timeoutMs }) => durationText(timeoutMs),
};

export function addTransactionCommands(program: Command): void {
  const transaction = program
    .command('transaction')
    .description('inspect and abort transactions, and find those that block consumers');
  clientCommand(transaction, 'list')
    .description('list all transactional ids')
    .option(
      '--blocking',
      'list the oldest open transaction in each partition instead; read_committed consumers cannot read past it',
    )
    .action(list);
  clientCommand(transaction, 'describe <id...>')
    .description('show the state and partitions of each transactional id')
    .action(describe);
  clientCommand(transaction, 'abort [id]')
    .description("abort a transactional id's open transaction; its records are discarded")
    .option(
      '--topic <name>',
      'the topic of a hanging transaction that no coordinator knows about; use this instead of an id',
    )
    .option('--partition <number>', 'the partition of the hanging transaction', wholeNumber)
    .option(
      '--start-offset <offset>',
      'the first offset of the hanging transaction, as shown by "ottla transaction list --blocking"',
      wholeNumber,
    )
    .action(abort);
}

function wholeNumber(text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('it must be a whole number from 0 on');
}

async function list(flags: ClientFlags & { readonly blocking?: boolean }): Promise<void> {
  if (flags.blocking !== true) {
    show(flags, await withAdmin(flags, (admin) => admin.transactions.list()), 'transactional ids', columns);
    return;
  }
  show(flags, await withAdmin(flags, (admin) => admin.transactions.listBlocking()), 'open transactions', {
    topic: ({ topic }) => topic,
    partition: ({ partition }) => partition,
    'start offset': ({ startOffset }) => startOffset,
    'blocks for': ({ blockingMs }) => durationText(blockingMs),
    producer: ({ producerId }) => producerId,
    'transactional id': ({ transactionalId }) => transactionalId ?? '-',
  });
}

function show<Item>(flags: ClientFlags, listed: TransactionListings<Item>, what: string, shown: Columns<Item>): void {
  const { transactions, incompleteBecause } = listed;
  if (incompleteBecause !== undefined) reportFailure(new Error(`the list is incomplete: ${incompleteBecause}`), flags);
  if (transactions.length > 0 || flags.json === true) print(flags, transactions, shown);
  else if (incompleteBecause === undefined) printLines(`there are no ${what}`);
}

async function describe(ids: readonly string[], flags: ClientFlags): Promise<void> {
  const found: TransactionDescription[] = [];
  await withAdmin(flags, (admin) =>
    forEachName(ids, flags, async (id) => {
      found.push(await admin.transactions.describe(id));
    }),
  );
  if (found.length === 0 && flags.json !== true) return;
  print<TransactionDescription>(flags, found, {
    ...columns,
    partitions: ({ partitions }) =>
      partitions.length === 0 ? '-' : partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(' '),
  });
}

async function abort(transactionalId: string | undefined, flags: AbortFlags): Promise<void> {
  const { topic, partition, startOffset } = flags;
  if (transactionalId !== undefined && (topic ?? partition ?? startOffset) === undefined) {
    const aborted = await withAdmin(flags, (admin) => admin.transactions.abort(transactionalId));
    const text = aborted
      ? `aborted the transaction of ${transactionalId}`
      : `${transactionalId} has no open transaction`;
    printOutcome(flags, text, { transactionalId, aborted });
    return;
  }
  if (transactionalId !== undefined || topic === undefined || partition === undefined || startOffset === undefined)
    throw new UsageError('give either a transactional id, or all of --topic, --partition and --start-offset');
  const start = { topic, partition, startOffset };
  await withAdmin(flags, (admin) => admin.transactions.abortHanging(start));
  printOutcome(flags, `aborted the transaction at offset ${startOffset} of ${topic}-${partition}`, {
    ...start,
    aborted: true,
  });
}
