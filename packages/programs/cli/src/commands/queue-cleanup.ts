/** `ottla queue delete, requeue`. */
import type { QueueDeletion } from '@ottla/admin';
import { counted } from '@ottla/base';
import type { Command } from 'commander';
import { notice, printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, clientOptionsOf, print, withAdmin } from './client-options.ts';
import { forEachName, reportFailure } from './each-name.ts';

interface CleanupFlags extends ClientFlags {
  readonly execute?: boolean;
}

export function addCleanupCommands(queue: Command): void {
  clientCommand(queue, 'delete [group...]')
    .description(
      'show what belongs to a queue, and delete its jobs, schedules, dead letters and options with --execute',
    )
    .option('--leftovers', 'choose all queues that still have options, but no topic')
    .option('--execute', 'delete the queues')
    .action(remove);
  clientCommand(queue, 'requeue <group>')
    .description(
      'list the delayed jobs that keep expired records on disk, and move them to the end of the topic with --execute',
    )
    .option('--topic <name>', "the queue's topic (default: the name of the group)")
    .option('--execute', 'move the jobs; they keep their due times, and get new ids')
    .action(requeue);
}

async function remove(names: readonly string[], flags: CleanupFlags & { readonly leftovers?: boolean }): Promise<void> {
  const { execute: executed = false, leftovers = false } = flags;
  if (leftovers ? names.length > 0 : names.length === 0)
    throw new UsageError('either name the queues, or pass --leftovers');
  const queues: QueueDeletion[] = [];
  await withAdmin(flags, async (admin) => {
    const groups = leftovers ? await admin.queues.leftovers() : names;
    if (groups.length === 0 && flags.json !== true) printLines('there are no leftovers of queues');
    await forEachName(groups, flags, async (group) => {
      // A leftover that has become a queue again during a long run must keep its jobs.
      if (leftovers && (await admin.queues.describe(group).catch(noneIfMissing)).length > 0) return;
      const deletion = await admin.queues.delete(group, { validateOnly: !executed });
      queues.push(deletion);
      if (flags.json !== true) printDeletion(deletion, executed);
    });
  });
  if (flags.json === true) printJson({ queues, executed });
  else if (!executed && queues.length > 0) printLines('nothing was changed; add --execute to delete');
}

function noneIfMissing(error: unknown): [] {
  if ((error as { kafkaError?: string }).kafkaError === 'GROUP_ID_NOT_FOUND') return [];
  throw error;
}

function printDeletion(
  { group, workers, unfinishedJobs, deletedTopics, keptTopics }: QueueDeletion,
  executed: boolean,
): void {
  const verb = executed ? 'deleted' : 'would delete';
  printLines(`${verb} queue ${group} with ${counted(unfinishedJobs, 'unfinished job')}`);
  for (const topic of deletedTopics) printLines(`${verb} topic ${topic}`);
  if (workers > 0) notice(`queue ${group} has ${counted(workers, 'worker')}; stop its workers before you delete it`);
  for (const { topic, reason } of keptTopics)
    notice(
      `topic ${topic} is kept, because ${reason}. A new queue on it runs all its jobs again; "ottla topic delete ${topic}" deletes it`,
    );
}

async function requeue(group: string, flags: CleanupFlags & { readonly topic?: string }): Promise<void> {
  const { execute: executed = false, topic = group } = flags;
  const { Queue } = await import('@ottla/queue');
  const queue = new Queue(topic, { ...clientOptionsOf(flags), group, maxRequestSize: '32MiB' });
  const jobs = await queue.requeue({ validateOnly: !executed }).finally(() => queue.close());
  if (flags.json === true) printJson({ group, topic, jobs, executed });
  else if (jobs.length === 0) printLines(`no delayed job of ${group} keeps expired records on disk`);
  else {
    print(flags, jobs, {
      id: ({ id }) => id,
      'new id': ({ newId = '-' }) => newId,
      'kept because': ({ keptBecause = '-' }) => keptBecause,
    });
    if (!executed) printLines('nothing was changed; add --execute to move the jobs');
  }
  if (executed && jobs.some(({ keptBecause }) => keptBecause !== undefined))
    reportFailure(
      new Error('some jobs were not moved, for the listed reasons; tiered storage frees the disk without moving jobs'),
      flags,
    );
}
