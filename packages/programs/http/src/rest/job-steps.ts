/**
 * The REST operations for a queue with steps, whose jobs are resumable workflows. A second topic, the journal, records their steps and
 * signals. The group and the topic of such a queue have the same name, so the paths name only the queue.
 */
import { journalTopicOf, readJson } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import { stepResultCharsMax } from '../limits.ts';
import { existingJob, loadStepTools } from './jobs.ts';
import { choice, flag, integer, list, members, type Operation, text } from './operation.ts';

const step = members({
  name: text(),
  kind: choice(['step', 'sleep', 'waitFor', 'children', 'start', 'closeSignals']),
  state: choice(
    ['running', 'waiting', 'completed', 'failed', 'timedOut', 'cancelled', 'abandoned'],
    'A step that is `waiting` waits for its next attempt. `abandoned`: the job has ended before the call, or the worker has stopped.',
  ),
  startedMs: integer('Milliseconds since 1970.'),
  'finishedMs?': integer('Milliseconds since 1970.'),
  'untilMs?': integer('The end of the sleep, the timeout or the backoff. Milliseconds since 1970.'),
  'attempts?': integer('Including a running one.'),
  'result?': { description: 'Any JSON: the result of a step, or the name and value of the signal that ended a wait.' },
  'resultOmitted?': flag('The result is too large for this response. `getJob` of the SDK returns it.'),
  'error?': text('Of the last failed attempt.'),
  'stack?': text('The stack trace of that error.'),
  'signals?': list(text(), 'The signals that end this wait.'),
  'children?': members({ queue: text(), ids: list(text()), ended: integer('How many are known to have ended.') }),
  'started?': members({ queue: text(), ids: list(text()) }),
});

export const jobStepOperations: readonly Operation[] = [
  {
    id: 'getJobSteps',
    method: 'get',
    path: '/queues/{queue}/jobs/{job}/steps',
    rights: ['describe group', 'read topic'],
    rightsNote: "For both the queue's topic and its journal.",
    summary: 'Lists the steps of a job in a queue with steps. A step is listed once it has run for a second.',
    response: members({
      steps: list(step),
      'version?': integer('The `version` of the worker that has begun the job.'),
      'waitsInSteps?': text('For a delayed job that waits in its steps: the words that follow "waits for".'),
      unusedSignals: list(text(), 'The names of the first 100 accepted signals that the handler has not got.'),
    }),
    run: async ({ c, param }) => {
      const { clients } = c.var;
      const queue = param('queue');
      const job = await existingJob(clients.admin.queues.jobs(queue, queue), queue, param('job'));
      const { requireSteps, stepsOfJob } = await loadStepTools();
      await requireSteps(clients.admin, queue);
      const { steps, omittedResults, unusedSignals, ...run } = await stepsOfJob(
        clients,
        queue,
        job,
        stepResultCharsMax,
      );
      return {
        ...run,
        unusedSignals: unusedSignals.slice(0, 100).map(({ name }) => name),
        steps: steps.map(({ startedAt, finishedAt, until, ...rest }) => ({
          ...rest,
          startedMs: startedAt.getTime(),
          finishedMs: finishedAt?.getTime(),
          untilMs: until?.getTime(),
          resultOmitted: omittedResults.has(rest.name) || undefined,
        })),
      };
    },
  },
  {
    id: 'signalJob',
    method: 'post',
    path: '/queues/{queue}/jobs/{job}/signals',
    rights: ['describe group', 'read topic', 'write topic'],
    rightsNote: "`read` on both the queue's topic and its journal, and `write` on the journal.",
    summary:
      'Sends a signal to a job in a queue with steps. The signal is stored until a `waitFor` of that job uses it.',
    body: members({
      name: text(),
      'value?': { description: 'Any JSON, up to 900 KB.' },
      'id?': text('The job gets only the first signal with this id and name, so the request can be repeated.'),
    }),
    response: members({
      signalled: flag('False if the job has finished or accepts no more signals, or if there is none.'),
    }),
    run: async ({ c, param, input, text }) => {
      const { node, caller, clients } = c.var;
      const journal = journalTopicOf(param('queue'));
      // Check the permission here. The SDK skips the write for a finished job, so it would not report a missing permission then.
      const [mayWrite] = await node.permits(caller, ['write'], 'topic', journal);
      if (mayWrite !== true)
        throw new HttpError(
          403,
          `a signal needs the write permission on topic ${journal}; grant the roles --adder --watcher --steps`,
          { code: 'TOPIC_AUTHORIZATION_FAILED' },
        );
      const { signalJob } = await loadStepTools();
      return { signalled: await signalJob(clients, param('queue'), param('job'), readJson(text) as typeof input) };
    },
  },
];
