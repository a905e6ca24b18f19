/**
 * The queues part of the admin client. A queue is a share group on one topic, and each record of that topic is a job. An operator uses
 * it to count jobs, or to redrive the dead ones after a bug fix.
 */
import { isJobOf, mayBeCustomId, parseJobId } from '@ottla/base';
import {
  type AbortOptions,
  type CallGuard,
  flagOption,
  objectArgument,
  RequestFailedError,
  textArgument,
} from '@ottla/client-core';
import { queuesService, type QueueDescription as WireQueue } from '@ottla/rpc';
import { alterConfigs } from '../configs.ts';
import type { AdminContext } from '../context.ts';
import { countWorkers, performDeletion, planDeletion, type QueueDeletion } from './delete-queue.ts';
import { JobAdmin, type JobAdminOptions } from './job-admin.ts';
import { readQueues } from './read-queues.ts';

/** The unfinished and dead records of a queue, or of one partition. */
export interface QueueCounts {
  /** Waiting for a worker. Records that the leader has not read yet count as ready. */
  readonly ready: number;
  /** Held by workers. */
  readonly active: number;
  /** Waiting for their scheduled time, or for a backoff to finish. */
  readonly delayed: number;
  /** Waiting for an earlier record with the same key or id, or held back by a per-key limit. */
  readonly blocked: number;
  /**
   * The offsets from the first record of an open transaction onwards. They wait for it to finish, and are not included
   * in any other count.
   */
  readonly uncommitted: number;
  /** Failed permanently, and being copied to the dead-letter topic. */
  readonly dying: number;
  /** Failed permanently. They can be redriven. */
  readonly dead: number;
  /** Completed, with an outcome that is still kept. Undefined without `keep.completed`. */
  readonly completed?: number | undefined;
  /** Deleted from the topic before they were finished. Counted since the group's offsets were last set. */
  readonly lost: number;
  /** The time since the first ready record was added or due; 0 if none is ready. */
  readonly oldestReadyMs: number;
  /** A node has no memory for more unfinished records, so newer ones are not delivered. */
  readonly full: boolean;
  /** Jobs with new keys have to wait, because a partition has too many keys in the current `keyRateLimit` window. */
  readonly tooManyKeys?: boolean | undefined;
  /** The topic's retention may delete unfinished jobs before they run. */
  readonly expiring?: boolean | undefined;
}

export interface QueuePartition extends QueueCounts {
  readonly partition: number;
  /** The first unfinished record. */
  readonly startOffset: number;
  /** The time since the last of the `lost` records was counted; 0 if there is none. */
  readonly lostAgoMs: number;
  /** How close the ids that `deduplicateFor` keeps are to their limit. At 100, ids are freed early. Undefined if there are none. */
  readonly takenIdsPercent?: number | undefined;
  /**
   * Set if the first unfinished job is delayed, and keeps records on disk that retention would otherwise delete. It has
   * that job's id, the estimated size of those records on each replica, and the offset after them. If `Queue.requeue` cannot
   * move the job now, `obstacle` has the cause and a remedy.
   */
  readonly pinned?:
    | {
        readonly jobId: string;
        readonly bytes: number;
        readonly endOffset: number;
        readonly obstacle?: string | undefined;
      }
    | undefined;
  /** Why the numbers of this partition are unknown. */
  readonly error: string | undefined;
}

/** A share group with one of its topics. The counts are those of the partitions without an error. */
export interface QueueDescription extends QueueCounts {
  readonly group: string;
  readonly topic: string;
  /** The members of the group. */
  readonly workers: number;
  readonly paused: boolean;
  /** A job waits for the earlier ones with its key. */
  readonly ordersByKey?: boolean | undefined;
  /** True for a queue with the option `steps`, and otherwise missing. */
  readonly hasSteps?: boolean | undefined;
  readonly deadLetterTopic: string | undefined;
  /**
   * Whether dead-letter records expire because of a default retention, rather than one that is set on the dead-letter
   * topic itself.
   */
  readonly deadLettersExpire?: boolean | undefined;
  readonly partitions: readonly QueuePartition[];
}

/**
 * Manages share groups, whether their members are `ottla/queue` workers or Kafka share consumers. Available as
 * `admin.queues`.
 */
export class QueueAdmin {
  readonly #guard: CallGuard;
  readonly #context: AdminContext;

  /** @internal */
  constructor(context: AdminContext) {
    this.#guard = context.guard;
    this.#context = context;
  }

  /** Returns an object for looking up, listing, cancelling and promoting a queue's jobs. */
  jobs(group: string, topic: string, options?: JobAdminOptions): JobAdmin {
    return new JobAdmin(this.#context, group, topic, options);
  }

  /** All queues that the user may see, by group and topic. */
  list(options?: AbortOptions): Promise<QueueDescription[]> {
    return this.#guard.read('list', options, () => this.#describe('', 'list the queues'));
  }

  /** The queues of a group, one for each of its topics. Rejects if it has none. */
  describe(group: string, options?: AbortOptions): Promise<QueueDescription[]> {
    return this.#guard.read('describe', options, async () => {
      const queues = await this.#describe(textArgument('group', group), `describe queue ${group}`);
      if (queues.length === 0)
        throw notFound(`there is no queue with the group ${group}; "ottla queue list" shows all`);
      return queues;
    });
  }

  /** The queue of a group on one topic. Rejects if there is none. */
  describeTopic(group: string, topic: string, options?: AbortOptions): Promise<QueueDescription> {
    return this.#guard.read('describeTopic', options, async () => {
      const queue = (await this.describe(group)).find((one) => one.topic === topic);
      if (queue === undefined) throw notFound(`share group ${group} does not read topic ${topic}`);
      return queue;
    });
  }

  /** Creates the share group if it is missing, and makes it read the topic. Its first worker would do that too. */
  create(group: string, topic: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('create', options, async () => {
      const request = { groupId: textArgument('group', group), topic: textArgument('topic', topic) };
      await this.#context.call(queuesService.createQueue, request, `create queue ${group}`);
    });
  }

  /**
   * Deletes a queue that has no workers: its group and options, and the topics `GROUP` and `dlq.GROUP` with all their
   * jobs and schedules, and the journal `GROUP.steps` of a queue with steps. A topic is kept if it has another name, or if another group or application uses it.
   * `validateOnly` only returns what would be deleted.
   *
   * @example
   * const { deletedTopics, keptTopics } = await admin.queues.delete('emails');
   */
  delete(group: string, options: { readonly validateOnly?: boolean } & AbortOptions = {}): Promise<QueueDeletion> {
    return this.#guard.run({ method: 'delete', names: { validateOnly: true } }, options, async (options) => {
      // `delete(group, topic)` looks like the other calls. It is rejected, because it would delete the queues on the group's other topics too.
      const { validateOnly = false } = objectArgument(
        'options',
        options,
        'an object, for example { validateOnly: true }',
      );
      flagOption('validateOnly', validateOnly);
      const workers = await countWorkers(this.#context, textArgument('group', group));
      const exists = workers !== undefined;
      if (!exists && validateOnly && !(await this.#leftovers(group)).includes(group))
        throw notFound(`there is no queue with the group ${group}; "ottla queue list" shows all`);
      const queues = exists ? await this.#describe(group, `delete queue ${group}`) : [];
      const plan = await planDeletion(this.#context, group, queues, workers ?? 0);
      if (validateOnly) return plan;
      options.signal?.throwIfAborted();
      await performDeletion(this.#context, plan);
      return plan;
    });
  }

  /** The groups that still have a queue's options although they have no topic, usually because it was deleted. `delete` removes them. */
  leftovers(options?: AbortOptions): Promise<readonly string[]> {
    return this.#guard.read('leftovers', options, () => this.#leftovers(''));
  }

  /** Stops delivering records to all members of the group until `resume`. */
  pause(group: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('pause', options, () =>
      alterConfigs(this.#context, { type: 'group', name: group }, [
        { name: 'share.paused', operation: 'set', value: 'true' },
      ]),
    );
  }

  /** Resumes a paused group. */
  resume(group: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('resume', options, () =>
      alterConfigs(this.#context, { type: 'group', name: group }, [{ name: 'share.paused', operation: 'delete' }]),
    );
  }

  /**
   * Delivers the dead records to this group again, or only the one with the given id, such as "0-42", or `customId`.
   * Resolves with the number of records.
   */
  redrive(group: string, topic: string, jobId?: string, options?: AbortOptions): Promise<number> {
    return this.#guard.run({ method: 'redrive', restricting: ['count', 'limit'] }, options, async () => {
      const request = { groupId: textArgument('group', group), topic: textArgument('topic', topic) };
      const isCustomId = jobId !== undefined && mayBeCustomId(textArgument('the id of the job', jobId));
      const id = isCustomId ? (await this.jobs(group, topic).get(jobId, { record: false }))?.id : jobId;
      if (isCustomId && id === undefined) return 0;
      const one = id === undefined ? undefined : parseJobId(id);
      const life = one && (await this.jobs(group, topic).life());
      if (one !== undefined && life !== undefined && !isJobOf(life, one)) return 0;
      const job = { partition: one?.partition, offset: one?.offset, lifeId: life?.id };
      return (await this.#context.call(queuesService.redrive, { ...request, ...job }, `redrive queue ${group}`))
        .records;
    });
  }

  /** Here and in `#describe`, an empty id means all groups. */
  async #leftovers(groupId: string): Promise<readonly string[]> {
    const request = { groupId, groupIds: [], listsLeftovers: true };
    const { leftovers } = await this.#context.call(
      queuesService.describeQueues,
      request,
      'list the leftovers of queues',
    );
    return leftovers?.groupIds ?? [];
  }

  async #describe(groupId: string, about: string): Promise<QueueDescription[]> {
    const queues = await readQueues(this.#context.connection, groupId, about);
    const nameOf = ({ group, topic }: QueueDescription): string => `${group}\0${topic}`;
    return queues.map(described).sort((one, other) => (nameOf(one) < nameOf(other) ? -1 : 1));
  }
}

function notFound(message: string): Error {
  return new RequestFailedError(message, { kafkaError: 'GROUP_ID_NOT_FOUND' });
}

function described({
  groupId,
  topic,
  workers,
  paused,
  deadLetterTopic,
  deadLettersExpire,
  ordersByKey,
  hasSteps,
  partitions,
}: WireQueue): QueueDescription {
  // A partition with an error has only zeros.
  const sum = (name: Exclude<keyof QueueCounts, 'full' | 'tooManyKeys' | 'expiring'>): number =>
    partitions.reduce((total, one) => total + (one[name] ?? 0), 0);
  return {
    group: groupId,
    topic,
    workers,
    paused,
    deadLetterTopic: deadLetterTopic === '' ? undefined : deadLetterTopic,
    deadLettersExpire,
    ordersByKey,
    ...(hasSteps === true && { hasSteps }),
    ready: sum('ready'),
    active: sum('active'),
    delayed: sum('delayed'),
    blocked: sum('blocked'),
    uncommitted: sum('uncommitted'),
    dying: sum('dying'),
    dead: sum('dead'),
    completed: partitions.some(({ completed }) => completed !== undefined) ? sum('completed') : undefined,
    lost: sum('lost'),
    oldestReadyMs: partitions.reduce((most, { oldestReadyMs }) => Math.max(most, oldestReadyMs), 0),
    full: partitions.some(({ full }) => full),
    tooManyKeys: partitions.some(({ tooManyKeys }) => tooManyKeys === true),
    expiring: partitions.some(({ expiring }) => expiring === true),
    partitions: partitions.map((one) => ({ ...one, error: one.error?.message })),
  };
}
