/** The single jobs of a queue. A group can read several topics, so each path names both. */

import { isUtf8 } from 'node:buffer';
import {
  drainableJobStates,
  type JobAdmin,
  type JobDescription,
  jobWaitReasons,
  listableJobStates,
  listedJobStates,
} from '@ottla/admin';
import { type JobPosition, parseJobId } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import type { loadSteps } from '@ottla/queue';
import type { RestResponse } from './generated/rest-types.ts';
import { type Call, choice, flag, integer, list, members, type Operation, partitionNumber, text } from './operation.ts';
import { bytesJson, encoding, headerList, textOrNull } from './record-shape.ts';

/** Loads the code for queues with steps on demand, because most clusters do not need it. */
export const loadStepTools = async (): ReturnType<typeof loadSteps> => (await import('@ottla/queue')).loadSteps();

const queuePath = '/queues/{queue}/topics/{topic}';

const job = members({
  id: text('Such as `0-42`. In a topic that was created again or restored, it also has a tag after an `@`.'),
  partition: partitionNumber,
  offset: integer('Of its record.'),
  'customId?': text(),
  'name?': text(),
  priority: text(),
  state: choice([...listedJobStates, 'completed', 'failed', 'cancelled', 'duplicate', 'finished']),
  'waitsFor?': choice(Object.keys(jobWaitReasons), 'Why the job is not delivered now.'),
  'waitsForText?': text('The same for people: the words that follow "waits for".'),
  'untilMs?': integer(
    'The end of that wait, of the lock of an active job, or of the time in which a dead one can be redriven. Milliseconds since 1970.',
  ),
  attempts: integer('So far, with an active one.'),
  attemptsMax: integer(),
  'error?': text('Of the last failed attempt. For a completed job: why its result is missing.'),
  'stack?': text('The stack trace of the last failed attempt, with its causes. At most 4,096 characters.'),
  'failures?': list(
    members({
      attempt: integer(),
      'startedMs?': integer('When the worker got the job for this attempt. Milliseconds since 1970.'),
      atMs: integer('When the attempt failed. Milliseconds since 1970.'),
      'worker?': text(),
      error: text('At most 200 characters.'),
    }),
    'The last ten failed attempts, the oldest first.',
  ),
  'failuresOmitted?': text('Why `stack` and `failures` are missing, although an attempt has failed.'),
  'progress?': { description: 'Any JSON: the last progress of an unfinished job.' },
  'checkpoint?': { description: 'Any JSON: the last checkpoint of an unfinished or dead job.' },
  'stalls?': integer('How often an unfinished job has stalled, in a queue with `maxStalls`.'),
  'result?': { description: 'Any JSON: what the handler has returned, if the queue keeps results.' },
  'duplicateOf?': text('The job that runs in place of a duplicate.'),
  'addedMs?': integer('Milliseconds since 1970.'),
  'startedMs?': integer('When a worker got the job for its running or last attempt. Milliseconds since 1970.'),
  'finishedMs?': integer('When the job finished or became dead. Milliseconds since 1970.'),
  'record?': members({
    key: textOrNull,
    'keyEncoding?': encoding,
    value: textOrNull,
    'valueEncoding?': encoding,
    valueBytes: integer('Of the whole value. A listing has at most its first 1,024 bytes.'),
    headers: headerList,
  }),
});

export const jobOperations: readonly Operation[] = [
  {
    id: 'listJobs',
    method: 'get',
    path: `${queuePath}/jobs`,
    rights: ['describe group', 'read topic'],
    summary: 'Lists the jobs in one or more states, with when they ran, or why and until when they wait.',
    query: {
      state: list(
        choice(listableJobStates),
        'Repeat it for several states. `completed` alone needs a queue that keeps results.',
      ),
      'newestFirst?': flag('Starts with the job that was added last. Default: by partition and offset.'),
      'lastFinishedFirst?': flag('Starts with the job that completed or died last. Only for `dead` and `completed`.'),
      'limit?': integer('Default: 100.', 1, 1_000),
      'cursor?': text('That of the previous page.'),
    },
    response: members({
      jobs: list(job),
      'cursor?': text('For the next page, which may be empty. Absent at the end.'),
    }),
    run: async (call) => {
      const { state, ...page } = call.input;
      const { jobs, cursor } = await jobsOf(call).list(state, page);
      return { jobs: jobs.map(jobJson), cursor };
    },
  },
  {
    id: 'getJob',
    method: 'get',
    path: `${queuePath}/jobs/{job}`,
    rights: ['describe group', 'read topic'],
    summary: 'Describes the job with this partition and offset, such as `0-42`, or with this `customId`.',
    response: job,
    run: async (call) => jobJson(await existingJob(jobsOf(call), call.param('queue'), call.param('job'))),
  },
  {
    id: 'cancelJob',
    method: 'post',
    path: `${queuePath}/jobs/{job}/cancel`,
    rights: ['read group', 'read topic'],
    summary:
      'Ends a ready, delayed, blocked or dead job. Its record stays in the topic. In a queue with steps, it also cancels the children.',
    query: {
      'active?': flag('Also an active job: its signal is aborted, and it ends as cancelled when its handler stops.'),
      'cleanUp?': flag(
        'In a queue with steps: the handler gets an error and can undo its work, and the job is cancelled after that.',
      ),
    },
    response: members({ cancelled: flag('False if the job is in another state, or if there is none.') }),
    run: async (call) => {
      const { c, param, input } = call;
      if (await hasSteps(call))
        return {
          cancelled: await (await loadStepTools()).cancelJob(c.var.clients, param('queue'), param('job'), input),
        };
      if (input.cleanUp === true)
        throw new HttpError(400, `cleanUp needs a queue with steps, and ${param('queue')} has none`);
      return { cancelled: await jobsOf(call).cancel(param('job'), { active: input.active }) };
    },
  },
  {
    id: 'promoteJob',
    method: 'post',
    path: `${queuePath}/jobs/{job}/promote`,
    rights: ['read group', 'read topic'],
    summary: 'Ends the delay or back-off of a job, or the back-off of its steps.',
    response: members({
      promoted: flag('False if the job is not delayed, if there is none, or if it continues to wait in its steps.'),
      'waitsInSteps?': text('In the last case: the words that follow "waits for".'),
    }),
    run: async (call) => {
      const { c, param } = call;
      if (!(await hasSteps(call))) return { promoted: await jobsOf(call).promote(param('job')) };
      const { wasDelayed, waitsInSteps } = await (await loadStepTools()).promoteJob(
        c.var.clients,
        param('queue'),
        param('job'),
      );
      return { promoted: wasDelayed && waitsInSteps === undefined, waitsInSteps };
    },
  },
  {
    id: 'drainJobs',
    method: 'post',
    path: `${queuePath}/drain`,
    rights: ['read group', 'read topic'],
    summary: 'Cancels all ready and blocked jobs, or removes those in other states.',
    body: members({
      'delayed?': flag('Also the delayed jobs.'),
      'state?': list(choice(drainableJobStates), 'Exactly these states, in place of `delayed`.'),
    }),
    response: members({ drained: integer() }),
    run: async (call) => {
      const { c, param, input } = call;
      if (!(await hasSteps(call))) return { drained: await jobsOf(call).drain(input) };
      return { drained: await (await loadStepTools()).drainJobs(c.var.clients, param('queue'), input) };
    },
  },
];

export async function existingJob(jobs: JobAdmin, queue: string, id: string): Promise<JobDescription> {
  const job = await jobs.get(id);
  if (job === undefined)
    throw new HttpError(
      404,
      (await jobs.whyGone(id)) ??
        `queue ${queue} has no job ${id}. If the job has ended, the queue keeps no outcome of it; keep.completed sets how long it does`,
    );
  return job;
}

/** Whether the queue has steps, which makes its jobs resumable workflows. Such a queue always has the name of its topic. */
async function hasSteps({ c, param }: Call<unknown>): Promise<boolean> {
  const queue = param('queue');
  return queue === param('topic') && (await c.var.clients.admin.queues.describeTopic(queue, queue)).hasSteps === true;
}

/** `cancel` and `drain` are called only after `hasSteps`, so `keepChildren` saves them a second description of the queue. */
function jobsOf({ c, param }: Call<unknown>): JobAdmin {
  return c.var.clients.admin.queues.jobs(param('queue'), param('topic'), { keepChildren: true });
}

function jobJson({
  until,
  addedAt,
  startedAt,
  finishedAt,
  failures,
  record,
  waitsInSteps,
  ...status
}: JobDescription): RestResponse<'getJob'> {
  const { partition, offset } = parseJobId(status.id) as JobPosition;
  return {
    ...status,
    partition,
    offset,
    waitsForText: waitsInSteps ?? (status.waitsFor && jobWaitReasons[status.waitsFor]),
    failures: failures?.map(({ startedAt: start, at, ...failure }) => ({
      ...failure,
      startedMs: start?.getTime(),
      atMs: at.getTime(),
    })),
    untilMs: until?.getTime(),
    addedMs: addedAt?.getTime(),
    startedMs: startedAt?.getTime(),
    finishedMs: finishedAt?.getTime(),
    record: record && {
      ...bytesJson('key', record.key),
      ...bytesJson('value', record.value && withWholeCharacters(record.value, record.valueBytes)),
      valueBytes: record.valueBytes,
      headers: record.headers.map(({ key, value }) => ({ key, ...bytesJson('value', value) })),
    },
  };
}

/** A listing can cut a text inside a character, which would turn all of it into base64. */
function withWholeCharacters(value: Uint8Array, valueBytes: number): Uint8Array {
  if (value.length === valueBytes) return value;
  return [0, 1, 2, 3].map((cut) => value.subarray(0, value.length - cut)).find((start) => isUtf8(start)) ?? value;
}
