/** Queues and schedules. A queue is paused by the config `share.paused` of its group. */

import type { ScheduleDescription } from '@ottla/admin';
import { HttpError } from '@ottla/http-guards';
import type { RestResponse } from './generated/rest-types.ts';
import { flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';
import { bytesJson, encoding, textOrNull } from './record-shape.ts';
import { bytesFrom } from './write-records.ts';

const counts = {
  ready: integer('Waiting for a worker. Jobs that the leader has not read yet count as ready.'),
  active: integer('Held by workers.'),
  delayed: integer('Waiting for their time, or for the end of a back-off.'),
  blocked: integer('Waiting for an earlier job with their key or id, or for a limit of their key.'),
  uncommitted: integer('Offsets from the first job of an open transaction on. They wait for its end.'),
  dying: integer('Failed for good, and their dead letter is not written yet.'),
  dead: integer('Failed for good. They can be redriven.'),
  'completed?': integer('Accepted, and their outcome is still kept. Absent if the queue keeps no results.'),
  lost: integer('Removed from the topic while they were unfinished.'),
  oldestReadyMs: integer('The time for which the first ready job has waited.'),
  full: flag('A node has no memory for more unfinished jobs, so newer ones are not delivered.'),
  'tooManyKeys?': flag('Jobs of further keys wait, because too many keys are in a window of their rate limit.'),
  'expiring?': flag('The retention of the topic may delete unfinished jobs before their turn.'),
};

const queues = members({
  queues: list(
    members({
      group: text(),
      topic: text(),
      workers: integer(),
      paused: flag(),
      'deadLetterTopic?': text(),
      'ordersByKey?': flag('A job waits for the earlier ones with its key.'),
      'hasSteps?': flag('True for a queue whose jobs have steps.'),
      'deadLettersExpire?': flag('The topic for dead letters deletes them, by a retention that is not its own.'),
      ...counts,
      partitions: list(
        members({
          partition: partitionNumber,
          startOffset: integer('The first unfinished job.'),
          ...counts,
          lostAgoMs: integer('The time since the last lost job was counted; 0 if there is none.'),
          'takenIdsPercent?': integer('How close the ids that `deduplicateFor` keeps are to their limit.'),
          'pinned?': members({
            jobId: text('The first unfinished job. It is delayed, and keeps expired records on disk.'),
            bytes: integer('The estimated size of those records.'),
            endOffset: integer('The offset after them.'),
            'obstacle?': text('Why the job cannot be moved now, and what to do about it.'),
          }),
          'error?': text('Why the numbers of this partition are unknown. The sums leave it out.'),
        }),
      ),
    }),
  ),
});

const timesAndRecord = {
  'cron?': text('Five fields, or six that begin with the seconds. Either this or `everyMs`.'),
  'timeZone?': text('For `cron`, such as `Europe/Berlin`. Default: UTC.'),
  'everyMs?': integer(undefined, 1_000),
  'key?': textOrNull,
  'keyEncoding?': encoding,
  'value?': textOrNull,
  'valueEncoding?': encoding,
  'headers?': { type: 'object', additionalProperties: text(), description: 'Further headers of each record.' } as const,
  'skipIfUnfinished?': flag('A queue drops a run while an earlier one is unfinished.'),
};
const { 'key?': storedKey, 'value?': storedValue, ...optionalParts } = timesAndRecord;
const nextRunMs = integer('Milliseconds since 1970.');

function scheduleJson({
  key,
  value,
  nextRun,
  lastRun,
  ...rest
}: ScheduleDescription): RestResponse<'listSchedules'>['schedules'][number] {
  const runs = { nextRunMs: nextRun.getTime(), lastRunMs: lastRun?.getTime() };
  return { ...rest, ...bytesJson('key', key ?? null), ...bytesJson('value', value ?? null), ...runs };
}

export const queueOperations: readonly Operation[] = [
  {
    id: 'listQueues',
    method: 'get',
    path: '/queues',
    rights: ['describe group', 'describe topic'],
    isListing: true,
    summary: 'Lists the queues: each share group with each of its topics.',
    response: queues,
    run: async ({ c }) => ({ queues: await c.var.clients.admin.queues.list() }),
  },
  {
    id: 'describeQueues',
    method: 'get',
    path: '/queues/{queue}',
    rights: ['describe group', 'describe topic'],
    isListing: true,
    summary: 'Describes the queues of the share group with this name. To pause them, set its config `share.paused`.',
    response: queues,
    run: async ({ c, param }) => ({ queues: await c.var.clients.admin.queues.describe(param('queue')) }),
  },
  {
    id: 'deleteQueue',
    method: 'delete',
    path: '/queues/{queue}',
    rights: ['delete group'],
    summary:
      'Deletes a queue without workers, and the topics that belong to it alone. Those need the permission to delete them too.',
    response: members({
      group: text(),
      unfinishedJobs: integer(),
      deletedTopics: list(text()),
      keptTopics: list(members({ topic: text(), reason: text() })),
    }),
    run: async ({ c, param }) => {
      const { workers: _none, ...deletion } = await c.var.clients.admin.queues.delete(param('queue'));
      return deletion;
    },
  },
  {
    id: 'redrive',
    method: 'post',
    path: '/queues/{queue}/redrive',
    rights: ['read group', 'read topic'],
    summary: 'Gives dead jobs to their group again, with all attempts.',
    body: members({
      topic: text(),
      'job?': text('Only this job: partition and offset, such as `0-42`, or its `customId`.'),
    }),
    response: members({ redriven: integer() }),
    run: async ({ c, param, input }) => ({
      redriven: await c.var.clients.admin.queues.redrive(param('queue'), input.topic, input.job),
    }),
  },
  {
    id: 'listSchedules',
    method: 'get',
    path: '/schedules',
    rights: ['read topic'],
    isListing: true,
    summary: 'Lists the schedules.',
    response: members({
      schedules: list(
        members({
          ...{ topic: text(), name: text(), ...optionalParts, key: storedKey, value: storedValue, nextRunMs },
          'lastRunMs?': integer('The planned time of the last run.'),
        }),
      ),
    }),
    run: async ({ c }) => ({ schedules: (await c.var.clients.admin.schedules.list()).map(scheduleJson) }),
  },
  {
    id: 'putSchedule',
    method: 'put',
    path: '/topics/{topic}/schedules/{schedule}',
    rights: ['write topic'],
    summary: 'Creates or replaces a schedule, which writes this record at the planned times.',
    query: { 'create?': flag('With false, a missing schedule is not created. That needs `read` too. Default: true.') },
    body: members(timesAndRecord),
    response: members({ nextRunMs }),
    run: async ({ c, param, input: { key = null, keyEncoding, value = null, valueEncoding, ...times } }) => {
      if (c.req.query('create') === 'false') {
        const existing = await c.var.clients.admin.schedules.list(param('topic'));
        if (!existing.some(({ name }) => name === param('schedule')))
          throw new HttpError(
            404,
            `topic ${param('topic')} has no schedule ${param('schedule')}; it may have been deleted`,
          );
      }
      const nextRun = await c.var.clients.admin.schedules.put({
        ...{ topic: param('topic'), name: param('schedule'), ...times },
        key: bytesFrom(key, keyEncoding, 'key') ?? undefined,
        value: bytesFrom(value, valueEncoding, 'value') ?? undefined,
      });
      return { nextRunMs: nextRun.getTime() };
    },
  },
  {
    id: 'deleteSchedule',
    method: 'delete',
    path: '/topics/{topic}/schedules/{schedule}',
    rights: ['write topic'],
    summary: 'Deletes a schedule. The records of its runs stay.',
    run: async ({ c, param }) => {
      if (!(await c.var.clients.admin.schedules.delete(param('topic'), param('schedule'))))
        throw new HttpError(404, `topic ${param('topic')} has no schedule ${param('schedule')}`);
    },
  },
];
