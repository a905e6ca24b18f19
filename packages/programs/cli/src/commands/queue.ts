/** `ottla queue list, describe, pause, resume, redrive`. */

import { type QueueCounts, type QueueDescription, type QueuePartition, queueRisks } from '@ottla/admin';
import { counted } from '@ottla/base';
import type { Command } from 'commander';
import { durationText } from '../output/duration-text.ts';
import { notice, printJson, printLines } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import {
  type ClientFlags,
  type Columns,
  clientCommand,
  print,
  printList,
  printOutcome,
  withAdmin,
} from './client-options.ts';
import { reportFailure } from './each-name.ts';
import { addCleanupCommands } from './queue-cleanup.ts';
import { addJobCommands } from './queue-jobs.ts';
import { addSetCommand, optionsLine } from './queue-options.ts';

const counts: Columns<QueueCounts> = {
  ready: ({ ready }) => ready,
  active: ({ active }) => active,
  delayed: ({ delayed }) => delayed,
  blocked: ({ blocked }) => blocked,
  dead: ({ dead, dying }) => dead + dying,
  lost: ({ lost }) => lost,
  oldest: ({ oldestReadyMs }) => (oldestReadyMs === 0 ? '-' : durationText(oldestReadyMs)),
};

export function addQueueCommands(program: Command): void {
  const queue = program.command('queue').description('manage job queues; a queue is a share group that reads a topic');
  const command = (name: string, description: string): Command => clientCommand(queue, name).description(description);
  command('list', 'list all queues with their job counts').action(list);
  command('describe <group>', 'show the partitions and the options of a queue').action(describe);
  command(
    'pause <group>',
    'stop delivering jobs to a group; its workers finish the jobs that they already have',
  ).action((group: string, flags: ClientFlags) => setPaused(group, flags, true));
  command('resume <group>', 'resume delivering jobs to a paused group').action((group: string, flags: ClientFlags) =>
    setPaused(group, flags, false),
  );
  command('redrive <group>', "retry a group's dead jobs, each with a full set of attempts")
    .option('--topic <name>', 'retry only the dead jobs in this topic')
    .option('--job <id>', 'retry only the job with this id, such as 0-42, or customId')
    .action(redrive);
  addSetCommand(queue);
  addJobCommands(queue);
  addCleanupCommands(queue);
}

const stateOf = ({ paused, full }: QueueDescription): string => (paused ? 'paused' : full ? 'full' : 'running');

async function list(flags: ClientFlags): Promise<void> {
  const queues = await withAdmin(flags, (admin) => admin.queues.list());
  printList<QueueDescription>(flags, queues, 'there are no queues', {
    group: ({ group }) => group,
    topic: ({ topic }) => topic,
    state: stateOf,
    workers: ({ workers }) => workers,
    ...counts,
  });
  reportUnknown(queues, flags);
}

async function describe(group: string, flags: ClientFlags): Promise<void> {
  const { queues, options } = await withAdmin(flags, async (admin) => ({
    queues: await admin.queues.describe(group),
    options: flags.json === true ? undefined : await optionsLine(admin, group),
  }));
  if (flags.json === true) printJson(queues);
  for (const queue of flags.json === true ? [] : queues) {
    const letters =
      queue.deadLetterTopic === undefined
        ? 'no topic for dead letters is set'
        : `dead letters in ${queue.deadLetterTopic}`;
    printLines(
      `group ${group} on topic ${queue.topic}: ${stateOf(queue)}, ${counted(queue.workers, 'worker')}, ${letters}`,
    );
    const known = queue.partitions.filter(({ error }) => error === undefined);
    print<QueuePartition>(flags, known, {
      partition: ({ partition }) => partition,
      start: ({ startOffset }) => startOffset,
      ...counts,
    });
    if (queue.completed !== undefined)
      printLines(`the outcomes of ${counted(queue.completed, 'completed job')} are kept`);
    if (queue.blocked > 0 && queue.ordersByKey === true)
      notice(
        'jobs with one key run one at a time, and wait for a delayed one; if keys are only for limits, give new Queue orderByKey: false',
      );
  }
  if (options !== undefined) printLines(options);
  reportUnknown(queues, flags);
}

function reportUnknown(queues: readonly QueueDescription[], flags: ClientFlags): void {
  if (flags.json !== true) for (const { found, remedy } of queues.flatMap(queueRisks)) notice(`${found}; ${remedy}`);
  for (const { group, topic, partitions, uncommitted } of queues) {
    if (uncommitted > 0 && flags.json !== true)
      notice(
        `an open transaction holds back ${counted(uncommitted, 'record')} of ${topic}; "ottla transaction list" shows it`,
      );
    const unknown = partitions.filter(({ error }) => error !== undefined);
    if (unknown.length > 0)
      reportFailure(
        new Error(
          `the numbers of group ${group} lack ${counted(unknown.length, 'partition')} of ${topic}: ${unknown[0]?.error}`,
        ),
        flags,
      );
  }
}

async function setPaused(group: string, flags: ClientFlags, paused: boolean): Promise<void> {
  await withAdmin(flags, async (admin) => {
    // A misspelled name must not look like a success.
    await admin.queues.describe(group);
    await (paused ? admin.queues.pause(group) : admin.queues.resume(group));
  });
  printOutcome(flags, `${paused ? 'paused' : 'resumed'} ${group}`, { group, paused });
}

async function redrive(
  group: string,
  flags: ClientFlags & { readonly topic?: string; readonly job?: string },
): Promise<void> {
  const records = await withAdmin(flags, async (admin) => {
    const topics =
      flags.topic === undefined ? (await admin.queues.describe(group)).map(({ topic }) => topic) : [flags.topic];
    if (flags.job !== undefined && topics.length > 1)
      throw new UsageError(`group ${group} reads several topics; name one with --topic`);
    let sum = 0;
    for (const topic of topics) sum += await admin.queues.redrive(group, topic, flags.job);
    return sum;
  });
  if (records === 0 && flags.job !== undefined)
    throw new Error(`job ${flags.job} is not dead in group ${group}, or its time for a redrive is over`);
  printOutcome(flags, `gave ${counted(records, 'dead record')} back to ${group}`, { group, records });
}
