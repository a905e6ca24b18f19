/** `ottla topic elect-leaders`. */

import type { ElectedPartition, TopicPartition } from '@ottla/admin';
import type { Command } from 'commander';
import { notice } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, counted, printOutcome, withAdmin } from './client-options.ts';

interface ElectFlags extends ClientFlags {
  readonly all?: boolean;
  readonly unclean?: boolean;
}

/** Adds the command. */
export function addElectLeaders(topic: Command): void {
  clientCommand(
    topic.command('elect-leaders [name...]').description('elect the first replica of each partition as its leader'),
  )
    .option('--all', 'elect leaders for all topics')
    .option(
      '--unclean',
      'if a partition has no leader, elect any replica; RECORDS THAT THIS REPLICA DOES NOT HAVE ARE LOST',
    )
    .action(elect);
}

async function elect(names: readonly string[], flags: ElectFlags): Promise<void> {
  const isAll = flags.all === true;
  if (isAll === names.length > 0) throw new UsageError('give the names of topics, or --all');
  const election = flags.unclean === true ? 'unclean' : 'preferred';
  const elected = await withAdmin(flags, async (admin) => {
    if (isAll) return admin.electLeaders(election, 'all');
    const topics = await admin.describeTopics(names, { sizes: false });
    const partitions = topics.flatMap(({ name, partitions: all }) =>
      all.map(({ partition }): TopicPartition => ({ topic: name, partition })),
    );
    return admin.electLeaders(election, partitions);
  });
  report(flags, elected);
}

function report(flags: ClientFlags, elected: readonly ElectedPartition[]): void {
  const refused = elected.filter(({ refusedBecause }) => refusedBecause !== undefined);
  if (refused.length > 0) process.exitCode = 1;
  const count = elected.length - refused.length;
  printOutcome(flags, `${counted(count, 'partition')} ${count === 1 ? 'has' : 'have'} the requested leader`, {
    partitions: elected,
  });
  if (flags.json === true) return;
  for (const { refusedBecause = '' } of refused) notice(refusedBecause);
}
