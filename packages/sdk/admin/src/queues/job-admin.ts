/** The jobs part of the admin client. Its calls go to the leaders of the topic. */
import {
  isJobOf,
  type JobPosition,
  jobIdOf,
  mayBeCustomId,
  parseJobId,
  type RpcMethod,
  type TopicLife,
} from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  flagOption,
  InvalidOptionError,
  integerOption,
  leaderlessError,
  objectArgument,
  shown,
  type TopicView,
  textArgument,
  wordArgument,
} from '@ottla/client-core';
import {
  type ChangeJobsByStateRequest,
  type DrainJobsResponse,
  JobChange,
  type JobPartition,
  jobsService,
} from '@ottla/rpc';
import type { AdminContext } from '../context.ts';
import { jobCallWaitMs, leadersTimeoutMsDefault, listedJobsMax } from '../limits.ts';
import { pageByPartition, pageOfLastFinished, pageOfNewest } from './job-pages.ts';
import {
  type CancelJobOptions,
  type DrainableJobState,
  type DrainOptions,
  describedEvent,
  describedJob,
  drainableJobStates,
  type JobDescription,
  type JobEventPage,
  type JobPage,
  type ListableJobState,
  type ListJobsOptions,
  listableJobStates,
} from './job-types.ts';
import { allParts } from './partial-changes.ts';
import { readQueues } from './read-queues.ts';

interface JobLocation extends JobPosition {
  readonly customId?: string;
}

/** A response, with the incarnation ("life") of the topic that its offsets belong to. A restore or re-creation starts a new one. */
type InLife<Response> = Response & { readonly lifeId: string; readonly idOf: (offset: number) => string };

export interface JobAdminOptions {
  /** As the option of `new Queue`. */
  readonly uniqueIds?: boolean | undefined;
  /** Allows `cancel` and `drain` in a queue with steps, although the children of those jobs continue. Default: false. */
  readonly keepChildren?: boolean | undefined;
}

const unfinishedStates: readonly string[] = ['ready', 'active', 'delayed', 'blocked'];

/**
 * Manages the jobs of one queue. Returned by `admin.queues.jobs(group, topic)`. The `id` of a job is its partition and
 * offset, such as "0-42", or its `customId`.
 */
export class JobAdmin {
  readonly #context: AdminContext;
  readonly #group: string;
  readonly #topic: string;
  readonly #hasUniqueIds: boolean;
  readonly #guard: CallGuard;
  /** True if the queue is known to have no steps, or if the caller wants to keep the children of its jobs. */
  #mayCancel: boolean;

  /** @internal */
  constructor(context: AdminContext, group: string, topic: string, options: JobAdminOptions = {}) {
    const { uniqueIds = false, keepChildren = false } = options;
    this.#mayCancel = flagOption('keepChildren', keepChildren) || group !== topic;
    this.#guard = context.guard;
    this.#hasUniqueIds = flagOption('uniqueIds', uniqueIds);
    this.#context = context;
    this.#group = textArgument('group', group);
    this.#topic = textArgument('topic', topic);
  }

  /**
   * Returns a job, or undefined if there is no such job. With `record: false` the fields from the record may be
   * missing, which saves a read of the log.
   */
  get(id: string, options: { readonly record?: boolean } & AbortOptions = {}): Promise<JobDescription | undefined> {
    return this.#guard.read({ method: 'get', names: { record: true } }, options, async ({ record = true }) => {
      const found = await Promise.all(
        (await this.#locationsOf(id)).map(async (name) => {
          const { job, idOf } = await this.#call(
            name.partition,
            jobsService.getJob,
            (life) => ({ ...locationIn(life, name), omitsRecord: !record }),
            `get job ${id}`,
          );
          return job === undefined ? [] : [describedJob(idOf, job)];
        }),
      );
      const jobs = found.flat();
      const unfinished = jobs.filter(({ state }) => unfinishedStates.includes(state));
      const candidates = unfinished.length > 0 ? unfinished : jobs;
      // A `customId` can be in several partitions if its key or the partition count has changed. Only the records show the newest job.
      if (candidates.length > 1 && !record) return this.get(id);
      return candidates.sort((one, other) => addedMsOf(other) - addedMsOf(one))[0];
    });
  }

  /** A page of the jobs in one or more states, with the reason that each is waiting and until when. */
  list(
    state: ListableJobState | readonly ListableJobState[],
    options: ListJobsOptions & AbortOptions = {},
  ): Promise<JobPage> {
    const names = { cursor: true, limit: true, newestFirst: true, lastFinishedFirst: true } as const;
    return this.#guard.read({ method: 'list', names }, options, async (options) => {
      const {
        cursor,
        limit = 100,
        newestFirst = false,
        lastFinishedFirst = false,
      } = objectArgument('options', options, 'an object, for example { limit: 10 }');
      const states = statesArgument(state, listableJobStates);
      integerOption('limit', limit, 1, listedJobsMax);
      if (flagOption('lastFinishedFirst', lastFinishedFirst)) {
        if (newestFirst)
          throw new InvalidOptionError('newestFirst and lastFinishedFirst are two orders; leave out one of them');
        return this.#listLastFinished(states, cursor, limit);
      }
      const wanted = { state: '', states, newestFirst: flagOption('newestFirst', newestFirst) };
      return (newestFirst ? pageOfNewest : pageByPartition)({
        cursor,
        limit,
        partitionCount: () => this.partitionCount(),
        list: (partition, { offset: startOffset }, jobsMax) =>
          this.#call(partition, jobsService.listJobs, () => ({ ...wanted, startOffset, jobsMax }), 'list the jobs'),
      });
    });
  }

  #listLastFinished(states: readonly string[], cursor: string | undefined, limit: number): Promise<JobPage> {
    const other = states.find((state) => state !== 'dead' && state !== 'completed');
    if (other !== undefined)
      throw new InvalidOptionError(
        `${other} jobs have not finished, so they cannot be listed in that order; list only dead or completed jobs`,
      );
    return pageOfLastFinished({
      cursor,
      limit,
      partitionCount: () => this.partitionCount(),
      list: (partition, { offset: startOffset, finishedMs: startFinishedMs }, jobsMax) => {
        const request = { state: '', states: [], lastFinished: { states, startFinishedMs }, startOffset, jobsMax };
        return this.#call(partition, jobsService.listJobs, () => request, 'list the jobs');
      },
    });
  }

  /**
   * Cancels a ready, delayed, blocked or dead job, or an active one if `active` is set. Resolves with false if the job
   * is in another state or does not exist.
   */
  cancel(id: string, options?: CancelJobOptions & AbortOptions): Promise<boolean> {
    return this.#guard.run({ method: 'cancel', names: { active: true } }, options, async (options) => {
      const active = flagOption('active', options?.active ?? false);
      await this.#refuseSteps('cancel');
      return this.#change(id, 'cancel', active);
    });
  }

  /** The children of a job with steps are listed in its journal, which only a `StepQueue` reads. */
  async #refuseSteps(method: 'cancel' | 'drain'): Promise<void> {
    if (this.#mayCancel) return;
    const queues = await readQueues(this.#context.connection, this.#group, `${method} jobs of queue ${this.#group}`);
    const queue = queues.find(({ topic }) => topic === this.#topic);
    if (queue?.hasSteps === true)
      throw new InvalidOptionError(
        `the jobs of queue ${this.#topic} have steps, and this ${method} would leave their children running; open the queue with steps: true and call its ${method}, or pass keepChildren: true to admin.queues.jobs`,
      );
    this.#mayCancel = queue !== undefined;
  }

  /** Skips a job's remaining delay or backoff. Resolves with false if the job is not delayed. */
  promote(id: string, options?: AbortOptions): Promise<boolean>;
  /** Promotes all delayed jobs, and resolves with their number. */
  promote(options: { readonly state: 'delayed' } & AbortOptions): Promise<number>;
  promote(target: string | ({ readonly state: 'delayed' } & AbortOptions), options?: AbortOptions): Promise<unknown> {
    // JavaScript can pass anything.
    if (typeof target !== 'object' || (target as unknown) === null)
      return this.#guard.run('promote', options, () => this.#change(target as string, 'promote'));
    const call = { method: 'promote', names: { state: true }, restricting: ['count', 'limit'] } as const;
    return this.#guard.run(call, target, async ({ state, signal }) => {
      // A listed job has a state too, and must not promote all the others.
      if ('id' in target)
        throw new InvalidOptionError("promote takes the id of a job, or { state: 'delayed' } for all");
      return this.#changeByState('promote', [wordArgument('state', state, ['delayed'])], signal);
    });
  }

  /**
   * Ends the `deduplicateFor` period of a `customId`. An unfinished job keeps the id until it finishes. Resolves with
   * false if the id has no period.
   */
  freeId(customId: string, options?: AbortOptions): Promise<boolean> {
    return this.#guard.run('freeId', options, async () => {
      if (!mayBeCustomId(textArgument('customId', customId)))
        throw new InvalidOptionError(`${shown(customId)} is the id of a job; freeId takes its customId`);
      return this.#change(customId, 'freeId');
    });
  }

  /**
   * Cancels the ready and blocked jobs that were added before this call, and also delayed ones if `delayed` is set. With `state`,
   * it removes the jobs in exactly those states. Resolves with the number of jobs.
   */
  drain(options: DrainOptions & { readonly onProgress?: (jobs: number) => void } & AbortOptions = {}): Promise<number> {
    return this.#guard.run(
      {
        method: 'drain',
        names: { delayed: true, state: true, onProgress: true },
        restricting: ['state', 'grace', 'limit'],
      },
      options,
      async (options) => {
        const states = drainedStatesOf(options);
        const { delayed = false, state, onProgress, signal } = options;
        if (states.some((one) => unfinishedStates.includes(one))) await this.#refuseSteps('drain');
        return state === undefined
          ? this.#drain(jobsService.drainJobs, delayed, signal, onProgress)
          : this.#changeByState('cancel', states, signal, onProgress);
      },
    );
  }

  #changeByState(
    change: 'cancel' | 'promote',
    states: readonly string[],
    signal: AbortSignal | undefined,
    onProgress?: (jobs: number) => void,
  ): Promise<number> {
    const action = `${change === 'cancel' ? 'drain' : change} the ${states.join(' and ')} jobs`;
    return this.#changeEachPartition(async (partition, total) => {
      // Each response gives the `endOffset` for the next request; 0 means that the partition is done.
      for (let endOffset: number | undefined; endOffset !== 0;) {
        if (endOffset !== undefined) onProgress?.(total.jobs);
        signal?.throwIfAborted();
        const request: ChangeJobsByStateRequest = { change: JobChange[change], states, endOffset };
        const response = await this.#call(partition, jobsService.changeJobsByState, () => request, action);
        total.jobs += response.jobs;
        ({ endOffset } = response);
      }
    });
  }

  /** Changes all partitions at once. Resolves with the number of jobs, which each call of `change` adds to. */
  async #changeEachPartition(change: (partition: number, total: { jobs: number }) => Promise<void>): Promise<number> {
    const total = { jobs: 0 };
    const parts = Array.from({ length: await this.partitionCount() }, (_, partition) => change(partition, total));
    await allParts(parts, () => total.jobs > 0);
    return total.jobs;
  }

  /**
   * Removes all dead jobs, so they cannot be redriven, and resolves with the count. Their dead-letter records are kept.
   */
  removeDead(options: AbortOptions = {}): Promise<number> {
    return this.#guard.run('removeDead', options, async () => {
      // An id or a filter that is ignored would remove the jobs that the caller wants to keep.
      if (
        typeof options !== 'object' ||
        Array.isArray(options) ||
        Object.keys(options).some((name) => name !== 'signal')
      )
        throw new InvalidOptionError(
          'removeDead removes all dead jobs and takes no id or filter, so it has done nothing; cancel(id) removes one',
        );
      return this.#drain(jobsService.removeDeadJobs, false, options.signal);
    });
  }

  #drain(
    method: typeof jobsService.drainJobs | typeof jobsService.removeDeadJobs,
    delayed: boolean,
    signal: AbortSignal | undefined,
    onProgress?: (jobs: number) => void,
  ): Promise<number> {
    const action = method === jobsService.drainJobs ? 'drain the jobs' : 'remove the dead jobs';
    return this.#changeEachPartition(async (partition, total) => {
      let range: { startOffset: number; endOffset?: number } = { startOffset: 0 };
      while (range.startOffset !== range.endOffset) {
        if (range.startOffset > 0) onProgress?.(total.jobs);
        signal?.throwIfAborted();
        const request = { ...range, delayed };
        const response: DrainJobsResponse = await this.#call(partition, method, () => request, action);
        total.jobs += response.jobs;
        range = { startOffset: response.startOffset, endOffset: response.endOffset };
      }
    });
  }

  /** Waits up to 2 s for the events of a partition from `sequence` on; 0 is the oldest. Without one, it only returns the current sequence. */
  events(partition: number, sequence?: number, options?: AbortOptions): Promise<JobEventPage> {
    return this.#guard.read('events', options, async () => {
      const { events, nextSequence, hasMissed, idOf, lifeId } = await this.#call(
        partition,
        jobsService.readJobEvents,
        () => ({ sequence }),
        'read the events',
      );
      return { events: events.map((event) => describedEvent(idOf, event)), sequence: nextSequence, lifeId, hasMissed };
    });
  }

  /** Rejects unless the cluster's feature level supports per-job priorities, ids and attempts. */
  checkOptions(options?: AbortOptions): Promise<void> {
    return this.#guard.read('checkOptions', options, async () => {
      await this.#context.connection.readAny(jobsService.checkJobOptions, {}, `use options of jobs on ${this.#topic}`);
    });
  }

  /** Like `checkOptions`, but also resolves with whether the feature level supports `deduplicateFor` and `debounce`. */
  hasIdPeriods(options?: AbortOptions): Promise<boolean> {
    return this.#guard.read('hasIdPeriods', options, async () => (await this.optionSupport()).hasIdPeriods);
  }

  /** Like `hasIdPeriods`, but also resolves with whether the feature level supports `maxWait`. */
  optionSupport(options?: AbortOptions): Promise<{ readonly hasIdPeriods: boolean; readonly hasMaxWait: boolean }> {
    return this.#guard.read('optionSupport', options, async () => {
      const about = `use options of jobs on ${this.#topic}`;
      const response = await this.#context.connection.readAny(jobsService.checkJobOptions, {}, about);
      return { hasIdPeriods: response.hasIdPeriods === true, hasMaxWait: response.hasMaxWait === true };
    });
  }

  /**
   * The age at which the topic deletes an unfinished job, or Infinity. Undefined if the user lacks the `write`
   * permission.
   */
  retentionMs(options?: AbortOptions): Promise<number | undefined> {
    return this.#guard.read('retentionMs', options, async () => {
      const topic = this.#topic;
      const { retentionMs } = await this.#context.connection.readAny(
        jobsService.checkJobOptions,
        { topic },
        `add jobs to ${topic}`,
      );
      return retentionMs === -1 ? Infinity : retentionMs;
    });
  }

  /** The current number of the topic's partitions. */
  partitionCount(options?: AbortOptions): Promise<number> {
    return this.#guard.read('partitionCount', options, async () => (await this.#currentTopic()).partitions.length);
  }

  /** The topic's incarnation as of the last call. */
  get knownLife(): TopicLife | undefined {
    return this.#context.metadata.view.topics.get(this.#topic)?.life;
  }

  /** The topic's current incarnation. */
  life(options?: AbortOptions): Promise<TopicLife> {
    return this.#guard.read('life', options, async () => (await this.#currentTopic()).life);
  }

  /**
   * If this job was removed by a restore or by deleting the topic, returns a sentence that explains it. Otherwise
   * undefined.
   */
  whyGone(id: string, options?: AbortOptions): Promise<string | undefined> {
    return this.#guard.read('whyGone', options, async () => {
      const position = parseJobId(id);
      if (position === undefined || mayBeCustomId(id)) return undefined;
      const life = await this.life();
      if (isJobOf(life, position)) return undefined;
      return `job ${id} is gone: topic ${this.#topic} was restored from a point before it, or was created again. Add the job again if it must run`;
    });
  }

  async #currentTopic(): Promise<TopicView> {
    const { metadata } = this.#context;
    metadata.want([this.#topic]);
    await metadata.refresh();
    const topic = metadata.view.topics.get(this.#topic);
    if (topic === undefined) throw leaderlessError(metadata.view, this.#topic, 0);
    return topic;
  }

  async #change(id: string, change: 'cancel' | 'promote' | 'freeId', active = false): Promise<boolean> {
    const responses = await allParts(
      (await this.#locationsOf(id)).map((name) =>
        this.#call(
          name.partition,
          jobsService.changeJob,
          (life) => ({ ...locationIn(life, name), change: JobChange[change], active: active || undefined }),
          change === 'freeId' ? `free id ${id}` : `${change} job ${id}`,
        ),
      ),
      (received) => received.some(({ changed }) => changed),
    );
    return responses.some(({ changed }) => changed);
  }

  /** Where a job may be. A `customId` gives all partitions, because the key that chose the partition is unknown here. */
  async #locationsOf(id: string): Promise<JobLocation[]> {
    const position = parseJobId(textArgument('the id of a job', id));
    const known = this.#context.metadata.view.topics.get(this.#topic)?.partitions ?? [];
    if (position !== undefined && position.partition < known.length) return [position];
    const count = await this.partitionCount();
    if (position !== undefined && position.partition < count) return [position];
    if (!mayBeCustomId(id)) return [];
    return Array.from({ length: count }, (_, partition) => ({ partition, offset: 0, customId: id }));
  }

  #call<Request extends { readonly queue?: JobPartition | undefined }, Response>(
    partition: number,
    method: RpcMethod<Request, Response>,
    requestIn: (life: TopicLife) => NoInfer<Request>,
    action: string,
  ): Promise<InLife<Response>> {
    const { connection, leaders, metadata } = this.#context;
    const queue = { groupId: this.#group, topic: this.#topic, partition };
    const about = `${action} of queue ${this.#group}`;
    const timeoutMs = connection.settings.requestTimeoutMs + jobCallWaitMs;
    // After an unknown outcome, a repeated change would report that it has found nothing to change.
    const { changeJob, changeJobsByState, drainJobs, removeDeadJobs } = jobsService;
    const isChange = [changeJob, changeJobsByState, drainJobs, removeDeadJobs].some(({ path }) => path === method.path);
    const [response] = leaders.each<JobPartition, InLife<Response>>([queue], {
      about,
      aboutOne: () => about,
      timeoutMs: leadersTimeoutMsDefault,
      mayRepeat: ({ retriable, outcome }) => retriable && (!isChange || outcome === 'definitelyFailed'),
      ask: async (leader) => {
        const { life } = metadata.view.topics.get(this.#topic) ?? (await this.#currentTopic());
        const request = { ...requestIn(life), queue: { ...queue, lifeId: life.id } };
        const response = await connection.callAt(leader, method, request, about, timeoutMs);
        const idOf = (offset: number): string => jobIdOf(life, partition, offset, this.#hasUniqueIds);
        return [{ ok: true, result: { ...response, lifeId: life.id, idOf } }];
      },
    });
    return response as Promise<InLife<Response>>;
  }
}

/** The states of the jobs that `drain` removes. Throws an `InvalidOptionError`. */
export function drainedStatesOf(options: DrainOptions): DrainableJobState[] {
  const { delayed, state } = objectArgument('options', options, 'an object, for example { delayed: true }');
  if (state === undefined)
    return flagOption('delayed', delayed ?? false) ? ['ready', 'blocked', 'delayed'] : ['ready', 'blocked'];
  if (delayed !== undefined)
    throw new InvalidOptionError("drain takes either state or delayed; add 'delayed' to the states");
  return statesArgument(state, drainableJobStates);
}

function statesArgument<State extends string>(value: State | readonly State[], allowed: readonly State[]): State[] {
  const states = ([value].flat() as State[]).map((state) => wordArgument('state', state, allowed));
  if (states.length === 0) throw new InvalidOptionError(`state is an empty list; add some of ${allowed.join(', ')}`);
  return states;
}

/**
 * The request fields for a job. A job that a restore has removed gets the offset -1, which matches none. The leader is still asked, because
 * only it knows whether `life` is the topic's current incarnation.
 */
function locationIn(
  life: TopicLife,
  name: JobLocation,
): { readonly offset: number; readonly customId: string | undefined } {
  return { offset: isJobOf(life, name) ? name.offset : -1, customId: name.customId };
}

/** When the job was added. Falls back to its finish time if retention has deleted its record. */
function addedMsOf({ addedAt, finishedAt }: JobDescription): number {
  return (addedAt ?? finishedAt)?.getTime() ?? 0;
}
