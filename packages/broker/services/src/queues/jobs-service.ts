import { describeError, ErrorCode, nextTurn, outcome, type ProtocolOutcome } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { hasCapability, levelProblem, topicByName } from '@ottla/metadata-core';
import { findPartition, type Submitted, topicNamed } from '@ottla/partitions';
import { type JobStatus, listedStates, type Queue } from '@ottla/queue-core';
import {
  type ChangeJobRequest,
  type ChangeJobResponse,
  type CheckJobOptionsRequest,
  type CheckJobOptionsResponse,
  type DrainJobsRequest,
  type DrainJobsResponse,
  type GetJobRequest,
  type GetJobResponse,
  JobChange,
  type JobPartition,
  type ListJobsRequest,
  type ListJobsResponse,
  type ReadJobEventsRequest,
  type ReadJobEventsResponse,
} from '@ottla/rpc';
import { jobResponseBytesMax, listedJobs, queueMeasureMsMax } from '../limits.ts';
import { momentOf } from './context.ts';
import { detailsOf, isInOpenTransaction, readDetails } from './job-details.ts';
import type { LedQueue } from './led-queue.ts';
import type { SessionHost } from './queue-session.ts';
import { jobRetentionMs, lifeProblem } from './queue-topics.ts';
import type { ShareGroupsService } from './share-groups-service.ts';

type JobName = Pick<GetJobRequest, 'offset' | 'customId'>;
type Access = 'look' | 'change';
type Refused = Extract<Submitted<never>, { ok: false }>;

/** One call on a loaded queue. It waits for nothing beyond `untilMs`, except for its write. */
interface JobCall {
  readonly queue: LedQueue;
  readonly untilMs: number;
}

const refusedWith = (problem: ProtocolOutcome): Refused => ({ ok: false, outcome: problem });
const refused = (code: ErrorCode, message: string = describeError(code).sentence): Refused =>
  refusedWith(outcome(code, message));
const loading = refused(
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  'The leader is still reading the jobs of the partition.',
);
const noMemory = refused(
  ErrorCode.POLICY_VIOLATION,
  'The leader has no memory to read the newest jobs of the partition. Wait until the backlog is shorter, or give the nodes a larger heap.',
);
const openTransaction = refused(
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  'An open transaction holds back the newest jobs of the partition, and one of them may have this id. Try again after its end, or use the id that add has returned.',
);
const behindTransaction = refused(
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  'The job is behind an open transaction in its partition. Try again after its end; "ottla transaction list --blocking" shows it.',
);
const inTransaction = refused(ErrorCode.INVALID_REQUEST, 'The job is in an open transaction; try again after its end.');
const listableStates = [...listedStates, 'completed'] as const;
const unconfirmed = refused(
  ErrorCode.REQUEST_TIMED_OUT,
  'The change was not confirmed, and may be stored or not; look the jobs up.',
);

/** The single jobs of the partitions that this node leads. A reply waits for a write, so a deposed leader gives none (INV-QUEUE-1). */
export class JobsService {
  readonly #host: SessionHost;
  readonly #groups: ShareGroupsService;

  constructor(host: SessionHost, groups: ShareGroupsService) {
    this.#host = host;
    this.#groups = groups;
  }

  async checkOptions(caller: Caller, { topic }: CheckJobOptionsRequest): Promise<Submitted<CheckJobOptionsResponse>> {
    const { metadata, admission } = this.#host;
    const problem = levelProblem(metadata.image(), 'jobOptions');
    if (problem !== undefined) return refusedWith(problem);
    const hasIdPeriods = hasCapability(metadata.image(), 'jobIdPeriods');
    if (topic === undefined || !admission.permits(caller, 'write', { kind: 'topic', name: topic }))
      return { ok: true, reply: { hasIdPeriods } };
    // The topic may have been created a moment ago, at another node.
    if (topicByName(metadata.image(), topic) === undefined) await metadata.caughtUp();
    if (topicByName(metadata.image(), topic) === undefined)
      return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${topic}.`);
    return { ok: true, reply: { hasIdPeriods, retentionMs: jobRetentionMs(this.#host, topic) ?? -1 } };
  }

  async get(caller: Caller, request: GetJobRequest): Promise<Submitted<GetJobResponse>> {
    const call = await this.#open(caller, request.queue, 'look');
    if ('ok' in call) return call;
    const { queue } = call;
    const found = await this.#find(call, request);
    if (!found.ok) return found;
    const status = found.reply;
    if (status === undefined) return confirm(queue, {});
    if (request.omitsRecord) return confirm(queue, { job: detailsOf(queue, status, undefined) });
    const [job] = await readDetails(this.#host, queue, [status], Infinity);
    return confirm(queue, { job });
  }

  async list(caller: Caller, request: ListJobsRequest): Promise<Submitted<ListJobsResponse>> {
    const state = listableStates.find((one) => one === request.state);
    if (state === undefined || request.jobsMax < 1)
      return refused(
        ErrorCode.INVALID_REQUEST,
        `A listing needs a number of jobs, and one of the states ${listableStates.join(', ')}.`,
      );
    const call = await this.#open(caller, request.queue, 'look');
    if ('ok' in call) return call;
    const { queue } = call;
    const withoutResults = state === 'completed' ? await this.#resultsProblem(queue) : undefined;
    if (withoutResults !== undefined) return withoutResults;
    await queue.whenStable();
    await queue.waitUntil(() => queue.isCaughtUp, call.untilMs);
    const page = this.#advanced(queue)?.jobs.list(
      state,
      request.startOffset,
      Math.min(request.jobsMax, listedJobs.countMax),
    );
    if (page === undefined) return loading;
    const jobs = await readDetails(this.#host, queue, page.jobs, listedJobs.valueBytesMax);
    const nextOffset = page.jobs[jobs.length]?.offset ?? page.nextOffset;
    return confirm(queue, { jobs, nextOffset: nextOffset === Infinity ? undefined : nextOffset });
  }

  async change(caller: Caller, request: ChangeJobRequest): Promise<Submitted<ChangeJobResponse>> {
    const action = (['cancel', 'promote'] as const).find((one) => JobChange[one] === request.change);
    if (action === undefined) return refused(ErrorCode.INVALID_REQUEST, 'The request names no change.');
    const call = await this.#open(caller, request.queue, 'change');
    if ('ok' in call) return call;
    const { queue } = call;
    const found = await this.#find(call, request);
    if (!found.ok) return found;
    const { offset = -1, waitsFor } = found.reply ?? {};
    // The SDK repeats the call after the second error. Inside the job's own transaction, that would wait for itself.
    if (waitsFor === 'transaction')
      return (await isInOpenTransaction(queue.partition, offset)) ? inTransaction : behindTransaction;
    if (queue.core === undefined || (offset >= 0 && !queue.core.jobs.isRead(offset))) return unread(queue);
    const { jobs } = queue.core;
    const knowsActive = request.active;
    const cancelsActive =
      action === 'cancel' && request.active === true && offset >= 0 && jobs.status(offset).state === 'active';
    const lowLevel = cancelsActive ? levelProblem(this.#host.metadata.image(), 'jobAttempts') : undefined;
    if (lowLevel !== undefined) return refusedWith(lowLevel);
    if (offset < 0 || !jobs[cancelsActive ? 'cancelHeld' : action](offset))
      return confirm(queue, { changed: false, knowsActive });
    this.#audit(caller, `queue.job.${action}`, queue, { offset });
    return confirm(queue, { changed: true, knowsActive }, unconfirmed);
  }

  async drain(
    caller: Caller,
    request: DrainJobsRequest,
    which: 'waiting' | 'dead' = 'waiting',
  ): Promise<Submitted<DrainJobsResponse>> {
    const call = await this.#open(caller, request.queue, 'change');
    if ('ok' in call) return call;
    const { queue, untilMs } = call;
    if (request.endOffset === undefined && which === 'waiting') await queue.whenStable();
    const endOffset = Math.min(request.endOffset ?? Infinity, queue.readEnd);
    let startOffset = Math.min(Math.max(0, request.startOffset), endOffset);
    let jobs = 0;
    while (startOffset < endOffset && this.#host.clock.monotonicMs() < untilMs) {
      const known = this.#advanced(queue)?.jobs;
      const step =
        which === 'dead'
          ? known?.removeDead(startOffset, endOffset)
          : known?.drain(startOffset, endOffset, request.delayed);
      if (step === undefined) break;
      jobs += step.count;
      startOffset = step.nextOffset;
      queue.stepSoon();
      await nextTurn(this.#host.timers);
      await queue.waitUntil((core) => step.nextOffset >= endOffset || core.jobs.isRead(step.nextOffset), untilMs);
    }
    if (startOffset < endOffset && startOffset <= request.startOffset) return unread(queue);
    if (jobs > 0) this.#audit(caller, which === 'dead' ? 'queue.dead.remove' : 'queue.drain', queue, { jobs });
    return confirm(queue, { jobs, startOffset, endOffset }, jobs > 0 ? unconfirmed : loading);
  }

  async events(
    caller: Caller,
    { queue: name, sequence }: ReadJobEventsRequest,
  ): Promise<Submitted<ReadJobEventsResponse>> {
    const call = await this.#open(caller, name, 'look');
    if ('ok' in call) return call;
    const { queue, untilMs } = call;
    const withoutResults = await this.#resultsProblem(queue);
    if (withoutResults !== undefined) return withoutResults;
    await queue.waitUntil(({ jobs }) => jobs.nextSequence !== sequence, untilMs);
    const jobs = queue.core?.jobs;
    if (jobs === undefined) return loading;
    const page = jobs.events(sequence ?? jobs.nextSequence, jobResponseBytesMax);
    // The right may have been revoked during the wait.
    const refusal = this.#refusal(caller, queue.address.groupId, queue.partition.topicName, 'look');
    return refusal ?? (page.nextSequence === sequence ? { ok: true, reply: page } : confirm(queue, page));
  }

  async #resultsProblem(queue: LedQueue): Promise<Refused | undefined> {
    // The client may have set the config a moment ago, at another node.
    if (queue.rules.resultsMs === 0 && !(await this.#host.metadata.caughtUp())) return loading;
    if (queue.rules.resultsMs > 0) return undefined;
    return refused(
      ErrorCode.INVALID_CONFIG,
      `Group ${queue.address.groupId} keeps no results and events. Give new Queue the option keepResults, such as '1h', or set share.results.window.ms of the group.`,
    );
  }

  #refusal(caller: Caller, groupId: string, topic: string, access: Access): Refused | undefined {
    // The right to read a group also allows a drain, so a user who only watches needs less.
    const onlyWatches =
      access === 'look' && !this.#host.admission.permits(caller, 'read', { kind: 'group', name: groupId });
    const problem =
      this.#groups.refusal(caller, groupId, onlyWatches ? 'describe' : 'read', [topic]) ??
      levelProblem(this.#host.metadata.image(), 'jobOptions');
    return problem && refusedWith(problem);
  }

  async #open(caller: Caller, name: JobPartition | undefined, access: Access): Promise<JobCall | Refused> {
    const host = this.#host;
    const { groupId = '', topic = '', partition: index = 0 } = name ?? {};
    const refusal = this.#refusal(caller, groupId, topic, access);
    if (refusal !== undefined) return refusal;
    const otherLife = lifeProblem(host.metadata.image(), topic, name?.lifeId);
    if (otherLife !== undefined) return refusedWith(otherLife);
    const { partition, error, message } = findPartition(host, topicNamed(topic), index);
    if (partition === undefined) return refused(error, message);
    if (!partition.isLeader) return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const untilMs = host.clock.monotonicMs() + queueMeasureMsMax;
    const noQueue = refused(
      ErrorCode.GROUP_ID_NOT_FOUND,
      `There is no share group ${groupId} that reads topic ${topic}.`,
    );
    // The first group of a cluster creates the coordinators.
    if (host.groups.coordinators.length === 0) return noQueue;
    const queue = host.queueOf(groupId, partition);
    await queue.waitUntil(() => true, untilMs);
    if (queue.core !== undefined) return { queue, untilMs };
    if (queue.closedWith === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return noQueue;
    return queue.closedWith === undefined || queue.closedWith === ErrorCode.NONE ? loading : refused(queue.closedWith);
  }

  /** Waits until the leader has read the job. */
  async #find(call: JobCall, { offset, customId }: JobName): Promise<Submitted<JobStatus | undefined>> {
    if (customId !== undefined) return this.#findById(call, customId);
    const { queue, untilMs } = call;
    if (offset < 0 || offset >= queue.partition.highWatermark) return { ok: true, reply: undefined };
    await queue.whenStable(offset + 1);
    if (offset >= queue.readEnd)
      return { ok: true, reply: { offset, state: 'blocked', waitsFor: 'transaction', attempts: 0 } };
    const hasReply = ({ jobs }: Queue): boolean => jobs.isRead(offset) || queue.isCaughtUp;
    await queue.waitUntil(hasReply, untilMs);
    const core = this.#advanced(queue);
    return core !== undefined && hasReply(core) ? { ok: true, reply: core.jobs.status(offset) } : loading;
  }

  /**
   * Waits until the leader has read all jobs that were added before this call. If an open transaction or the memory prevents
   * that, only an unfinished job is a reply. Otherwise the caller could get the result of yesterday's job with this id for the
   * one that it has just added.
   */
  async #findById({ queue, untilMs }: JobCall, customId: string): Promise<Submitted<JobStatus | undefined>> {
    const { highWatermark } = queue.partition;
    const hasReply = ({ jobs }: Queue): boolean =>
      jobs.knowsIds(highWatermark) || (queue.isCaughtUp && jobs.hasUnfinished(customId));
    const isHeldBack = (): boolean => queue.readEnd < highWatermark;
    await queue.waitUntil((core) => hasReply(core) || (queue.isCaughtUp && !isHeldBack()), untilMs);
    const core = this.#advanced(queue);
    if (core === undefined || !hasReply(core)) return isHeldBack() ? openTransaction : unread(queue);
    const offset = core.jobs.offsetOf(customId);
    return { ok: true, reply: offset === undefined ? undefined : core.jobs.status(offset) };
  }

  /** Undefined if the queue was closed meanwhile. */
  #advanced(queue: LedQueue): Queue | undefined {
    queue.dropDeletedRecords();
    queue.core?.advance(momentOf(this.#host));
    return queue.core;
  }

  #audit(caller: Caller, action: string, { address, partition }: LedQueue, facts: Record<string, number>): void {
    const names = { group: address.groupId, topic: partition.topicName, partition: partition.index };
    this.#host.admission.audit.changed(caller, action, { ...names, ...facts });
  }
}

async function confirm<Reply>(queue: LedQueue, reply: Reply, otherwise: Refused = loading): Promise<Submitted<Reply>> {
  return (await queue.stored()) === ErrorCode.NONE ? { ok: true, reply } : otherwise;
}

/** The reason why a job is not read yet. */
function unread({ isCaughtUp, rules }: LedQueue): Refused {
  if (!isCaughtUp) return loading;
  if (rules.readsOptions) return noMemory;
  return refused(
    ErrorCode.POLICY_VIOLATION,
    'The group reads a record only when its turn is near; set share.delay.enable=true on it.',
  );
}
