/** The `Queues`, `Jobs` and `Schedules` services. A queue is a share group on a topic, and a job is one of its records. */
import { ErrorCode, randomUuid } from '@ottla/base';
import { jobsService, queuesService, schedulesService } from '@ottla/rpc';
import { failureOf, replyOf, throwIfFailed } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const queueCalls: Calls = unaryCalls(queuesService, {
  async createQueue({ services, platform }, caller, request) {
    // A group subscribes to a topic when a member joins. So a temporary member joins (`false`) and leaves again (`true`).
    const worker = { ...request, memberId: randomUuid(platform.randomness) };
    throwIfFailed(await services.queues.groups.report(caller, worker, false));
    await services.queues.groups.report(caller, worker, true);
    return {};
  },
  async describeQueues({ services }, caller, { groupId, groupIds, listsLeftovers }) {
    const { groups } = services.queues;
    if (listsLeftovers === true)
      return { queues: [], leftovers: { groupIds: await replyOf(groups.leftovers(caller, groupId)) } };
    if (groupIds.length > 0) return { queues: await groups.queuesOfGroups(caller, groupIds) };
    return { queues: await replyOf(groups.queues(caller, groupId)) };
  },
  redrive: async ({ services }, caller, request) => ({
    records: await replyOf(services.queues.groups.redrive(caller, request)),
  }),
});

export const jobCalls: Calls = unaryCalls(jobsService, {
  checkJobOptions: ({ services }, caller, request) => replyOf(services.queues.jobs.checkOptions(caller, request)),
  getJob: ({ services }, caller, request) => replyOf(services.queues.jobs.get(caller, request)),
  listJobs: ({ services }, caller, request) => replyOf(services.queues.jobs.list(caller, request)),
  changeJob: ({ services }, caller, request) => replyOf(services.queues.jobs.change(caller, request)),
  drainJobs: ({ services }, caller, request) => replyOf(services.queues.jobs.drain(caller, request)),
  removeDeadJobs: ({ services }, caller, request) =>
    replyOf(services.queues.jobs.drain(caller, { ...request, delayed: false }, 'dead')),
  changeJobsByState: ({ services }, caller, request) => replyOf(services.queues.jobs.changeByState(caller, request)),
  readJobEvents: ({ services }, caller, request) => replyOf(services.queues.jobs.events(caller, request)),
});

export const scheduleCalls: Calls = unaryCalls(schedulesService, {
  async putSchedule({ services }, caller, { schedule }) {
    if (schedule === undefined) throw failureOf(ErrorCode.INVALID_REQUEST, 'The request has no schedule.');
    return { nextRunMs: await replyOf(services.schedules.put(caller, schedule)) };
  },
  deleteSchedule: async ({ services }, caller, { topic, name }) => ({
    existed: await replyOf(services.schedules.delete(caller, topic, name)),
  }),
  listSchedules: async ({ services }, caller, { topic }) => ({
    schedules: await replyOf(services.schedules.list(caller, topic)),
  }),
});
