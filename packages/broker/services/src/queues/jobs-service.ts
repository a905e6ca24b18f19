import { ErrorCode, journalTopicOf, nextTurn } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { hasCapability, levelProblem, topicByName } from '@ottla/metadata-core';
import { failure, findPartition, type Submitted, topicNamed } from '@ottla/partitions';
import { type JobStatus, type ListableState, listedStates, type Queue } from '@ottla/queue-core';
import {
  type ChangeJobRequest,
  type ChangeJobResponse,
  type ChangeJobsByStateRequest,
  type ChangeJobsByStateResponse,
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
import { shareRulesOf } from '../groups/share-rules.ts';
import { jobResponseBytesMax, listedJobs, queueMeasureMsMax } from '../limits.ts';
import { momentOf } from './context.ts';
import { detailsOf, isInOpenTransaction, readDetails, readUnsortedDetails } from './job-details.ts';
import type { LedQueue } from './led-queue.ts';
import type { SessionHost } from './queue-session.ts';
import { jobRetentionMs, lifeProblem } from './queue-topics.ts';
import type { ShareGroupsService } from './share-groups-service.ts';

type JobName = Pick<GetJobRequest, 'offset' | 'customId'>;
type Access = 'read' | 'change';
type Refused = Submitted<never>;

/** One call on a loaded queue. It waits for nothing beyond `untilMs`, except for its write. */
interface JobCall {
  readonly queue: LedQueue;
  readonly untilMs: number;
}

const loading = failure(
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  'The leader is still reading the jobs of the partition.',
);
const noMemory = failure(
  ErrorCode.POLICY_VIOLATION,
  'The leader has no memory to read the newest jobs of the partition. Wait until the backlog is shorter, or give the nodes a larger heap.',
);
const openTransaction = failure(
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  'An open transaction holds back the newest jobs of the partition, and one of them may have this id. Try again after its end, or use the id that add has returned.',
);
const behindTransaction = failure(
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
  'The job is behind an open transaction in its partition. Try again after its end; "ottla transaction list --blocking" shows it.',
);
const inTransaction = failure(ErrorCode.INVALID_REQUEST, 'The job is in an open transaction; try again after its end.');
const listableStates = [...listedStates, 'completed'] as const;
const finishedStates = ['dead', 'completed'] as const;
const removableStates = ['ready', 'delayed', 'blocked', 'dead', 'completed'] as const;
const unconfirmed = failure(
  ErrorCode.REQUEST_TIMED_OUT,
  'The change was not confirmed, and may be stored or not; look the jobs up.',
);

/**
 * Reads and changes individual jobs of the partitions that this node leads. Replies wait for a write of the queue's state, so a deposed
 * leader cannot reply (INV-QUEUE-1).
 */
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
    if (problem !== undefined) return failure(problem);
    const support = {
      hasIdPeriods: hasCapability(metadata.image(), 'jobIdPeriods'),
      hasMaxWait: hasCapability(metadata.image(), 'jobMaxWait'),
    };
    if (topic === undefined || !admission.permits(caller, 'write', { kind: 'topic', name: topic }))
      return { ok: true, reply: support };
    // The topic may have been created a moment ago, at another node.
    if (topicByName(metadata.image(), topic) === undefined) await metadata.caughtUp();
    if (topicByName(metadata.image(), topic) === undefined)
      return failure(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `There is no topic ${topic}.`);
    return { ok: true, reply: { ...support, retentionMs: jobRetentionMs(this.#host, topic) ?? -1 } };
  }

  async get(caller: Caller, request: GetJobRequest): Promise<Submitted<GetJobResponse>> {
    const call = await this.#open(caller, request.queue, 'read');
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
    const { lastFinished } = request;
    const allowed = lastFinished === undefined ? listableStates : finishedStates;
    const names = lastFinished?.states ?? (request.states.length > 0 ? request.states : [request.state]);
    const states = statesOf(names, allowed);
    if (states === undefined || request.jobsMax < 1)
      return failure(
        ErrorCode.INVALID_REQUEST,
        `A listing needs a number of jobs, and one of the states ${allowed.join(', ')}.`,
      );
    const call = await this.#open(caller, request.queue, 'read');
    if ('ok' in call) return call;
    const { queue } = call;
    const withoutResults = states.join() === 'completed' ? await this.#resultsProblem(queue) : undefined;
    if (withoutResults !== undefined) return withoutResults;
    if (lastFinished !== undefined) return this.#listFinished(queue, states, request);
    const { newestFirst = false } = request;
    if (needsLog(states)) await queue.whenStable();
    const isRead = await whenRead(call, states, queue.readEnd);
    // The newest jobs are the last ones that the leader reads.
    if (newestFirst && !isRead && !queue.isCaughtUp) return loading;
    const page = this.#advanceCore(queue)?.jobs.list(states, {
      fromOffset: request.startOffset,
      direction: newestFirst ? -1 : 1,
      countMax: Math.min(request.jobsMax, listedJobs.countMax),
    });
    if (page === undefined) return loading;
    const read = newestFirst ? readUnsortedDetails : readDetails;
    const jobs = await read(this.#host, queue, page.jobs, listedJobs.valueBytesMax);
    return confirm(queue, { jobs, nextOffset: page.jobs[jobs.length]?.offset ?? page.nextOffset });
  }

  async changeByState(
    caller: Caller,
    request: ChangeJobsByStateRequest,
  ): Promise<Submitted<ChangeJobsByStateResponse>> {
    const promotes = request.change === JobChange.promote;
    const states = statesOf(request.states, promotes ? ['delayed'] : removableStates);
    if (states === undefined || !(promotes || request.change === JobChange.cancel))
      return failure(
        ErrorCode.INVALID_REQUEST,
        `The request must promote the delayed jobs, or cancel those in some of the states ${removableStates.join(', ')}.`,
      );
    const call = await this.#open(caller, request.queue, 'change');
    if ('ok' in call) return call;
    const { queue, untilMs } = call;
    if (request.endOffset === undefined && needsLog(states)) await queue.whenStable();
    let endOffset = Math.max(0, Math.min(request.endOffset ?? Infinity, queue.readEnd));
    if (!(await whenRead(call, states, endOffset))) return notReadRefusal(queue);
    let jobs = 0;
    do {
      const coreJobs = this.#advanceCore(queue)?.jobs;
      // A redrive between two steps makes its records unread.
      if (coreJobs === undefined || (needsLog(states) && !coreJobs.hasRead(endOffset))) break;
      const step = coreJobs.changeAll(promotes ? 'promote' : 'remove', states, endOffset);
      jobs += step.count;
      ({ endOffset } = step);
      queue.stepSoon();
      await nextTurn(this.#host.timers);
    } while (endOffset > 0 && this.#host.clock.monotonicMs() < untilMs);
    if (jobs > 0) this.#audit(caller, promotes ? 'queue.promote' : 'queue.drain', queue, { jobs });
    return confirm(queue, { jobs, endOffset }, jobs > 0 ? unconfirmed : loading);
  }

  async change(caller: Caller, request: ChangeJobRequest): Promise<Submitted<ChangeJobResponse>> {
    const action = (['cancel', 'promote', 'freeId'] as const).find((one) => JobChange[one] === request.change);
    if (action === undefined) return failure(ErrorCode.INVALID_REQUEST, 'The request names no change.');
    const wakes = action === 'promote' && this.#writesJournal(caller, request.queue);
    const call = await this.#open(caller, request.queue, wakes ? 'read' : 'change');
    if ('ok' in call) return call;
    const { queue } = call;
    const found = await this.#find(call, request);
    if (!found.ok) return found;
    if (action === 'freeId') return this.#freeId(caller, queue, request.customId ?? '');
    const { offset = -1, waitsFor } = found.reply ?? {};
    // The SDK retries after `behindTransaction`. A job's own transaction gets another error, or the retries would wait for themselves.
    if (waitsFor === 'transaction')
      return (await isInOpenTransaction(queue.partition, offset)) ? inTransaction : behindTransaction;
    if (queue.core === undefined || (offset >= 0 && !queue.core.jobs.isRead(offset))) return notReadRefusal(queue);
    const { jobs } = queue.core;
    const knowsActive = request.active;
    const cancelsActive =
      action === 'cancel' && request.active === true && offset >= 0 && jobs.status(offset).state === 'active';
    const lowLevel = cancelsActive ? levelProblem(this.#host.metadata.image(), 'jobAttempts') : undefined;
    if (lowLevel !== undefined) return failure(lowLevel);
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
      const coreJobs = this.#advanceCore(queue)?.jobs;
      const step =
        which === 'dead'
          ? coreJobs?.removeDead(startOffset, endOffset)
          : coreJobs?.drain(startOffset, endOffset, request.delayed);
      if (step === undefined) break;
      jobs += step.count;
      startOffset = step.nextOffset;
      queue.stepSoon();
      await nextTurn(this.#host.timers);
      await queue.waitUntil((core) => step.nextOffset >= endOffset || core.jobs.isRead(step.nextOffset), untilMs);
    }
    if (startOffset < endOffset && startOffset <= request.startOffset) return notReadRefusal(queue);
    if (jobs > 0) this.#audit(caller, which === 'dead' ? 'queue.dead.remove' : 'queue.drain', queue, { jobs });
    return confirm(queue, { jobs, startOffset, endOffset }, jobs > 0 ? unconfirmed : loading);
  }

  async events(
    caller: Caller,
    { queue: name, sequence }: ReadJobEventsRequest,
  ): Promise<Submitted<ReadJobEventsResponse>> {
    const call = await this.#open(caller, name, 'read');
    if ('ok' in call) return call;
    const { queue, untilMs } = call;
    const withoutResults = await this.#resultsProblem(queue);
    if (withoutResults !== undefined) return withoutResults;
    await queue.waitUntil(({ jobs }) => jobs.nextSequence !== sequence, untilMs);
    const jobs = queue.core?.jobs;
    if (jobs === undefined) return loading;
    const page = jobs.events(sequence ?? jobs.nextSequence, jobResponseBytesMax);
    // The right may have been revoked during the wait.
    const refusal = this.#refusal(caller, queue.address.groupId, queue.partition.topicName, 'read');
    return refusal ?? (page.nextSequence === sequence ? { ok: true, reply: page } : confirm(queue, page));
  }

  async #listFinished(
    queue: LedQueue,
    states: readonly ListableState[],
    { lastFinished, startOffset, jobsMax }: ListJobsRequest,
  ): Promise<Submitted<ListJobsResponse>> {
    const countMax = Math.min(jobsMax, listedJobs.countMax);
    const from = { finishedMs: lastFinished?.startFinishedMs ?? Infinity, offset: startOffset };
    const found = this.#advanceCore(queue)?.jobs.listFinished(states, from, countMax + 1);
    if (found === undefined) return loading;
    const jobs = await readUnsortedDetails(this.#host, queue, found.slice(0, countMax), listedJobs.valueBytesMax);
    const next = found[jobs.length];
    return confirm(queue, { jobs, nextOffset: next?.offset, nextFinishedMs: next && (next.finishedMs ?? 0) });
  }

  /** `change` has already read the jobs that were added before the call, so freeing the id cannot let an earlier duplicate run. */
  async #freeId(caller: Caller, queue: LedQueue, customId: string): Promise<Submitted<ChangeJobResponse>> {
    if (queue.core === undefined) return loading;
    if (!queue.core.jobs.freeId(customId)) return confirm(queue, { changed: false });
    this.#audit(caller, 'queue.id.free', queue, {});
    return confirm(queue, { changed: true }, unconfirmed);
  }

  async #resultsProblem(queue: LedQueue): Promise<Refused | undefined> {
    // The client may have set the config a moment ago, at another node.
    if (queue.rules.resultsMs === 0 && !(await this.#host.metadata.caughtUp())) return loading;
    if (queue.rules.resultsMs > 0) return undefined;
    return failure(
      ErrorCode.INVALID_CONFIG,
      `Group ${queue.address.groupId} keeps no results and events. Give the queue keep: { completed: '1h' } or the option keepResults, or set share.results.window.ms of the group.`,
    );
  }

  /**
   * Whether the caller may send signals to this queue's jobs. That suffices to promote a job; `read` on the group would also allow a drain.
   */
  #writesJournal(caller: Caller, name: JobPartition | undefined): boolean {
    const { groupId = '', topic } = name ?? {};
    return (
      groupId === topic &&
      shareRulesOf(this.#host, groupId).hasSteps &&
      this.#host.admission.permits(caller, 'write', { kind: 'topic', name: journalTopicOf(topic) })
    );
  }

  #refusal(caller: Caller, groupId: string, topic: string, access: Access): Refused | undefined {
    // The right to read a group also allows a drain, so a user who only watches needs less.
    const onlyWatches =
      access === 'read' && !this.#host.admission.permits(caller, 'read', { kind: 'group', name: groupId });
    const problem =
      this.#groups.refusal(caller, groupId, onlyWatches ? 'describe' : 'read', [topic]) ??
      levelProblem(this.#host.metadata.image(), 'jobOptions');
    return problem && failure(problem);
  }

  /** Checks the caller's permissions and that this node leads the partition, and waits a limited time for the queue to load. */
  async #open(caller: Caller, name: JobPartition | undefined, access: Access): Promise<JobCall | Refused> {
    const host = this.#host;
    const { groupId = '', topic = '', partition: index = 0 } = name ?? {};
    const refusal = this.#refusal(caller, groupId, topic, access);
    if (refusal !== undefined) return refusal;
    const otherLife = lifeProblem(host.metadata.image(), topic, name?.lifeId);
    if (otherLife !== undefined) return failure(otherLife);
    const { partition, error, message } = findPartition(host, topicNamed(topic), index);
    if (partition === undefined) return failure(error, message);
    if (!partition.isLeader) return failure(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    const untilMs = host.clock.monotonicMs() + queueMeasureMsMax;
    const noQueue = failure(
      ErrorCode.GROUP_ID_NOT_FOUND,
      `There is no share group ${groupId} that reads topic ${topic}.`,
    );
    // The first group of a cluster creates the coordinators.
    if (host.groups.coordinators.length === 0) return noQueue;
    const queue = host.queueOf(groupId, partition);
    await queue.waitUntil(() => true, untilMs);
    if (queue.core !== undefined) return { queue, untilMs };
    if (queue.closedWith === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return noQueue;
    return queue.closedWith === undefined || queue.closedWith === ErrorCode.NONE ? loading : failure(queue.closedWith);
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
    const core = this.#advanceCore(queue);
    return core !== undefined && hasReply(core) ? { ok: true, reply: core.jobs.status(offset) } : loading;
  }

  /**
   * Waits until the leader has read all jobs that were added before this call. If an open transaction or the memory prevents
   * that, only an unfinished job is returned. Otherwise the caller could get the result of yesterday's job with this id for the
   * one that it has just added.
   */
  async #findById({ queue, untilMs }: JobCall, customId: string): Promise<Submitted<JobStatus | undefined>> {
    const { highWatermark } = queue.partition;
    const hasReply = ({ jobs }: Queue): boolean =>
      jobs.knowsIds(highWatermark) || (queue.isCaughtUp && jobs.hasUnfinished(customId));
    const isHeldBack = (): boolean => queue.readEnd < highWatermark;
    await queue.waitUntil((core) => hasReply(core) || (queue.isCaughtUp && !isHeldBack()), untilMs);
    const core = this.#advanceCore(queue);
    if (core === undefined || !hasReply(core)) return isHeldBack() ? openTransaction : notReadRefusal(queue);
    const offset = core.jobs.offsetOf(customId);
    return { ok: true, reply: offset === undefined ? undefined : core.jobs.status(offset) };
  }

  /** Brings the queue's core up to the current time, and returns it. Undefined if the queue was closed meanwhile. */
  #advanceCore(queue: LedQueue): Queue | undefined {
    queue.dropDeletedRecords();
    queue.core?.advance(momentOf(this.#host));
    return queue.core;
  }

  #audit(caller: Caller, action: string, { address, partition }: LedQueue, facts: Record<string, number>): void {
    const names = { group: address.groupId, topic: partition.topicName, partition: partition.index };
    this.#host.admission.audit.changed(caller, action, { ...names, ...facts });
  }
}

/** The states with these names. Undefined if there is no name, or if one is not allowed. */
function statesOf(names: readonly string[], allowed: readonly ListableState[]): ListableState[] | undefined {
  const states = allowed.filter((state) => names.includes(state));
  return states.length > 0 && states.length === new Set(names).size ? states : undefined;
}

/** The stored state does not tell whether a waiting job is ready, delayed or blocked. Its key and its delay are in the log. */
function needsLog(states: readonly ListableState[]): boolean {
  return states.some((state) => state === 'ready' || state === 'delayed' || state === 'blocked');
}

/** Resolves with whether the leader knows all jobs in these states below the offset. */
async function whenRead(
  { queue, untilMs }: JobCall,
  states: readonly ListableState[],
  endOffset: number,
): Promise<boolean> {
  if (!needsLog(states)) return true;
  await queue.waitUntil(({ jobs }) => jobs.hasRead(endOffset) || queue.isCaughtUp, untilMs);
  return queue.core?.jobs.hasRead(endOffset) === true;
}

/** Returns the reply once a write of the queue's state has shown that this node still owns it. */
async function confirm<Reply>(queue: LedQueue, reply: Reply, otherwise: Refused = loading): Promise<Submitted<Reply>> {
  return (await queue.stored()) === ErrorCode.NONE ? { ok: true, reply } : otherwise;
}

/** The reason why a job is not read yet. */
function notReadRefusal({ isCaughtUp, rules }: LedQueue): Refused {
  if (!isCaughtUp) return loading;
  if (rules.readsOptions) return noMemory;
  return failure(
    ErrorCode.POLICY_VIOLATION,
    'The group reads a record only when its turn is near; set share.delay.enable=true on it.',
  );
}
