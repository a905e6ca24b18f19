/** Decides whether a queue's `steps` option may change. Its jobs and workers depend on the option, and on the journal topic behind it. */
import { counted, journalTopicOf } from '@ottla/base';
import { noneIfGroupMissing } from '@ottla/client-core';
import type { BacklogSource } from './backlogs.ts';
import type { JudgeConfigsOptions } from './use-types.ts';

/** Why the option should not get this value, with a remedy; undefined if nothing speaks against it. */
export async function stepsRefusalOf(
  admin: BacklogSource,
  group: string,
  turnsOn: boolean,
  { plannedTopics }: JudgeConfigsOptions,
): Promise<string | undefined> {
  const queues = await admin.queues.describe(group).catch(noneIfGroupMissing);
  const queue = queues.find(({ topic }) => topic === group);
  if (queue === undefined || (queue.hasSteps === true) === turnsOn) return undefined;
  const unknownBecause = queue.partitions.find(({ error }) => error !== undefined)?.error;
  if (unknownBecause !== undefined) return `its jobs are not known: ${unknownBecause}. Try again later`;
  const unfinished = queue.ready + queue.active + queue.delayed + queue.blocked;
  if (!turnsOn)
    return unfinished === 0
      ? undefined
      : `it has ${counted(unfinished, 'unfinished job')} with steps, which could get no signals, and a worker without steps would repeat their steps. Let them finish, or cancel them first`;
  const journal = journalTopicOf(group);
  // With its journal from before, the queue only gets back an option that was turned off.
  if ((await admin.listTopics({ includeInternal: false })).some(({ name }) => name === journal)) return undefined;
  const left = unfinished > 0 ? counted(unfinished, 'unfinished job') : counted(queue.workers, 'worker');
  if (unfinished + queue.workers > 0)
    return `it has ${left} without steps. Let it run empty, stop its workers, and then open it with steps: true`;
  if (plannedTopics?.has(journal) === true) return undefined;
  return `it has no topic ${journal} for its steps. Open the queue with steps: true, which creates that topic and sets the option`;
}
