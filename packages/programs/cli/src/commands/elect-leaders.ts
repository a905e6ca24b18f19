/** `ottla topic elect-leaders`. */

import type { ElectedPartition, TopicPartition } from '@ottla/admin';
import { counted } from '@ottla/base';
import type { Command } from 'commander';
import { UsageError } from '../usage-error.ts';
import { advise, type ClientFlags, clientCommand, printOutcome, withAdmin } from './client-options.ts';

interface ElectFlags extends ClientFlags {
  readonly all?: boolean;
  readonly unclean?: boolean;
}

export function addElectLeaders(topic: Command): void {
  clientCommand(topic, 'elect-leaders [name...]')
    .description('elect the first replica of each partition as its leader')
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
  for (const { refusedBecause = '' } of refused) advise(flags, refusedBecause);
}
