/**
 * One membership of an instance in its group: the loop that polls, runs tasks and commits. Only this loop uses the tasks; rebalances wait
 * for it. After any failure the membership ends with all uncommitted work, and the instance makes a new one.
 */
import { counted, nextTurn } from '@ottla/base';
import { detach, InvalidStateError, RequestFailedError, withClientDefaults } from '@ottla/client-core';
import { Consumer, type MissedOffsets, partitionKey, type TopicPartition, WakeupError } from '@ottla/consumer';
import { StreamsError } from '../errors.ts';
import {
  callCommitDelayMsMax,
  callWaitsPerCommit,
  markerPollMs,
  pollMsMax,
  pollRecordsMax,
  roundRecordsMax,
  sliceMsMax,
  uncommittedEntriesMax,
  unsentBytesMax,
} from '../limits.ts';
import { decodeMarks } from '../order/marks.ts';
import { CallRunner } from '../task/call-runner.ts';
import type { Task } from '../task/task.ts';
import { AssignedTask } from './assigned-task.ts';
import type { RawRecord } from './follower.ts';
import { keySampler } from './key-samples.ts';
import type { LocalState } from './local-state.ts';
import { type InstanceParts, persistently } from './parts.ts';
import { dismissPredecessor } from './predecessor.ts';
import { decodingLoader } from './schemas.ts';
import { changeOfLives } from './topic-watch.ts';
import type { Layout } from './topics.ts';
import { Writer } from './writer.ts';

export class Member {
  readonly layout: Layout;
  readonly consumer: Consumer;
  /** Restoring and running. */
  assigned: readonly AssignedTask[] = [];
  /** Whether the group was seen to be stable with this member. Before that, an empty `assigned` means nothing. */
  isConfirmed = false;
  /** Whether its last round had a backlog to work on. It then commits less often. */
  isBehind = false;
  /** Resolves when the store partitions have the last commit that has begun. */
  committing: Promise<unknown> = Promise.resolve();
  readonly #parts: InstanceParts;
  readonly #state: LocalState;
  readonly #writer: Writer;
  readonly #calls = new CallRunner();
  readonly #owned = new Map<string, TopicPartition>();
  readonly #load: ReturnType<typeof decodingLoader>;
  readonly #sample: ReturnType<typeof keySampler>;
  /** Work for the loop, between two rounds. */
  readonly #requests: (() => Promise<void> | void)[] = [];
  /** The callers that wait for a request. The end of the membership releases them too. */
  readonly #waiting = new Set<() => void>();
  /** The gaps that the consumer has found since the last poll. */
  readonly #missed: MissedOffsets[] = [];
  #hasEnded = false;
  #tasks: Task[] = [];
  /** On the monotonic clock; undefined while there is nothing to commit. */
  #commitAtMs: number | undefined;
  /** How long the last commit has waited for calls. */
  #callWaitMs = 0;

  constructor(parts: InstanceParts, state: LocalState, layout: Layout) {
    const { plan, settings } = parts;
    const { reader: client, applicationId, address, groupInstanceId, sessionTimeoutMs } = settings;
    this.#parts = parts;
    this.#state = state;
    this.layout = layout;
    this.consumer = new Consumer({
      ...{ ...client, sessionTimeoutMs, groupId: applicationId, assignor: 'copartitioned', enableAutoCommit: false },
      ...{ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' },
      ...{ maxPollRecords: roundRecordsMax, fetchMaxWaitMs: pollMsMax },
      onMissed: (missed) => this.#missed.push(missed),
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
      // The description of the group shows client ids, so the other instances find the address there.
      ...(address === undefined
        ? {}
        : { clientId: `${withClientDefaults(client).clientId ?? ''}${addressMark}${encodeURI(address)}` }),
    });
    this.#writer = new Writer(parts, this.consumer);
    this.#sample = keySampler(parts, layout);
    this.#load = decodingLoader(
      parts,
      plan.graph.sources.map((source) => ({ ...source, topic: plan.topicOf(source.topic) })),
    );
  }

  /** Empty until the member has joined, and after its end. */
  get id(): string {
    return this.#hasEnded ? '' : this.consumer.groupMetadata().memberId;
  }

  /** Ends after a last commit when the instance closes. */
  async run(): Promise<void> {
    const { plan, platform, isClosing, settings, storage } = this.#parts;
    try {
      await this.#writer.open();
      // A static member needs the name of its predecessor to join. Any other joins first: if the group gave all tasks to the other
      // instances in between, they would keep the lowest partitions, and every task could end up on another instance.
      const isStatic = settings.groupInstanceId !== undefined;
      let predecessor = isStatic ? undefined : storage.memberId;
      if (isStatic && storage.memberId !== undefined) await dismissPredecessor(this.#parts, storage.memberId);
      this.consumer.subscribe(plan.inputs('all'), {
        assigned: (partitions) => this.#take(partitions),
        revoked: (partitions) => this.#whenIdle(() => this.#release(partitions)),
        lost: () => this.#whenIdle(() => Promise.reject(lossError())),
      });
      storage.keepMemberId(this.id);
      for (let waitMs = 0; !isClosing();) {
        for (const request of this.#requests.splice(0)) await request();
        if (predecessor !== undefined && this.consumer.metrics().membership === 'member') {
          detach(platform.timers, dismissPredecessor(this.#parts, predecessor));
          predecessor = undefined;
        }
        await this.#poll(waitMs);
        waitMs = await this.#round();
        // Polls of buffered records resolve at once, and would keep the network and timers waiting.
        await nextTurn(platform.timers);
      }
      await this.#commit('all');
    } finally {
      for (const { restore } of this.assigned) restore.release();
      this.assigned = [];
      this.#hasEnded = true;
      this.#parts.setup.tracing?.discarded();
      for (const resolve of this.#waiting) resolve();
      await this.#writer.close(settings.transactionTimeoutMs);
      await this.consumer.close();
    }
  }

  /** Makes a commit that waits for the cluster or for calls fail. */
  abandon(): void {
    this.#calls.abandon();
    detach(this.#parts.platform.timers, this.#writer.close(0));
    // `run` awaits the same promise, and reports its failure.
    this.consumer.close(0).catch(() => undefined);
  }

  /** Lets the loop do some work next. Its error ends the membership. */
  request(work: () => Promise<void> | void): void {
    this.#requests.push(work);
    this.consumer.wakeup();
  }

  /** Resolves when the loop has done the work and committed, or has ended. */
  commitAfter(work: () => void): Promise<void> {
    return this.#whenIdle(() => {
      work();
      return this.#commit('all');
    });
  }

  #whenIdle(work: () => Promise<void>): Promise<void> {
    if (this.#hasEnded) return Promise.resolve();
    return new Promise<void>((resolve) => {
      this.#waiting.add(resolve);
      this.request(async () => {
        await work();
        this.#waiting.delete(resolve);
        resolve();
      });
    });
  }

  /** A task begins to restore when all its partitions are there. */
  #take(partitions: readonly TopicPartition[]): void {
    if (this.#hasEnded) return;
    this.consumer.pause(partitions);
    for (const topicPartition of partitions) this.#owned.set(partitionKey(topicPartition), topicPartition);
    this.request(() => {
      const { plan } = this.#parts;
      const partitionsOf = (topic: string): number => this.layout.topics.get(topic)?.partitions ?? 0;
      for (const { topic, partition } of partitions) {
        if (partition >= partitionsOf(topic))
          throw new RequestFailedError(`partitions were added to topic ${topic}`, { retriable: true });
        const stage = plan.stages.find(({ sources }) => sources.some((source) => plan.topicOf(source.topic) === topic));
        if (stage === undefined || this.assigned.some((one) => one.stage === stage && one.partition === partition))
          continue;
        const own = stage.sources
          .map((source) => ({ topic: plan.topicOf(source.topic), partition }))
          .filter((topicPartition) => partition < partitionsOf(topicPartition.topic));
        if (!own.every((topicPartition) => this.#owned.has(partitionKey(topicPartition)))) continue;
        this.#prepare(new AssignedTask(this.consumer, stage, own, this.#state.restore(stage, partition, this.layout)));
      }
    });
  }

  #prepare(assigned: AssignedTask): void {
    this.assigned = [...this.assigned, assigned];
    const ifAssigned = (work: () => void): void =>
      this.request(() => {
        if (this.assigned.includes(assigned) && !this.#parts.isClosing()) work();
      });
    detach(
      this.#parts.platform.timers,
      this.#restore(assigned).then(
        () =>
          ifAssigned(() => {
            this.#checkOwned();
            assigned.start(this.#parts, this.layout);
            this.#tasks = this.assigned.flatMap(({ task }) => task ?? []);
          }),
        (thrown: unknown) =>
          ifAssigned(() => {
            this.#checkOwned();
            throw thrown;
          }),
      ),
    );
  }

  /** The group assigns a replaced input as new partitions. Their task must not add those records to the state of the old ones. */
  async #restore(assigned: AssignedTask): Promise<void> {
    const { admin, plan } = this.#parts;
    await assigned.prepare();
    const names = [
      ...assigned.partitions.map(({ topic }) => topic),
      ...assigned.stage.stores.map((spec) => plan.changelogOf(spec)),
    ];
    const change = await persistently(this.#parts, () => changeOfLives(admin, this.layout, names));
    if (change !== undefined) throw change;
  }

  async #release(partitions: readonly TopicPartition[]): Promise<void> {
    await this.#commit('all');
    this.#checkOwned();
    const keys = new Set(partitions.map(partitionKey));
    for (const key of keys) this.#owned.delete(key);
    const ending = this.assigned.filter((assigned) =>
      assigned.partitions.some((topicPartition) => keys.has(partitionKey(topicPartition))),
    );
    for (const assigned of ending) {
      assigned.rewind();
      assigned.restore.release();
    }
    this.assigned = this.assigned.filter((assigned) => !ending.includes(assigned));
    this.#tasks = this.assigned.flatMap(({ task }) => task ?? []);
  }

  /** The consumer drops lost partitions before it calls the listener. */
  #checkOwned(): void {
    try {
      // Unlike `assignment`, this call knows the partitions that are being revoked.
      for (const topicPartition of this.#owned.values()) this.consumer.positionNow(topicPartition);
    } catch (thrown) {
      throw thrown instanceof InvalidStateError ? lossError() : thrown;
    }
  }

  async #poll(waitMs: number): Promise<void> {
    const records = await this.consumer.poll(waitMs).catch((thrown: unknown): RawRecord[] => {
      if (thrown instanceof WakeupError) return [];
      throw thrown;
    });
    const loading = this.#load(records);
    if (loading !== undefined) await loading;
    const sampling = records.length === 0 ? undefined : this.#sample();
    if (sampling !== undefined) await sampling;
    this.#checkOwned();
    for (const missed of this.#missed.splice(0)) reportMissed(this.#parts, missed);
    const nowMs = this.#parts.platform.clock.monotonicMs();
    for (let from = 0, to = 0; from < records.length; from = to) {
      const { topic, partition } = records[from] as RawRecord;
      while (records[to]?.partition === partition && records[to]?.topic === topic) to += 1;
      for (const assigned of this.assigned) {
        const input = assigned.partition === partition && assigned.task?.inputs.find((one) => one.topic === topic);
        if (!input) continue;
        input.add(records.slice(from, to));
        assigned.lastRecordMs = nowMs;
        if (assigned.firedHooks.size > 0) assigned.firedHooks.clear();
      }
    }
    for (const assigned of this.assigned) assigned.polled();
  }

  /** Returns how long the next poll may wait. */
  async #round(): Promise<number> {
    const { platform, settings, plan } = this.#parts;
    const [{ clock }, { tracing }] = [platform, this.#parts.setup];
    const tasks = this.#tasks;
    let processed = 0;
    for (const task of tasks) {
      const endMs = clock.monotonicMs() + sliceMsMax;
      let count = 0;
      processed += task.run(() => {
        count += 1;
        return count % 8 === 0 && (clock.monotonicMs() > endMs || isFull([task]));
      });
      if (tracing === undefined) task.tick();
      else tracing.alone(() => task.tick());
    }
    for (const assigned of this.assigned) assigned.regulate();
    const hasCalls = plan.graph.hasAsyncCalls && this.#stepCalls();
    // Calls may take longer than a transaction may. So with them, the transaction begins at the commit.
    if (!plan.graph.hasAsyncCalls) await this.#writer.send(tasks);
    const nowMs = clock.monotonicMs();
    if (this.#hasWork()) this.#commitAtMs ??= nowMs + settings.commitIntervalMs;
    // A commit writes each changed key once, so fewer commits are less work.
    this.isBehind = processed > 0 && this.assigned.reduce((sum, { lag }) => sum + lag, 0) > pollRecordsMax;
    if (nowMs >= (this.#commitAtMs ?? Infinity) + this.#commitDelayMs() || isFull(tasks)) await this.#commit('needed');
    else if (hasCalls && processed === 0) await this.#calls.ended(platform.timers, markerPollMs);
    if (processed > 0 || hasCalls) return 0;
    const waitMs = this.assigned.some(({ hasWaitingRecords }) => hasWaitingRecords) ? markerPollMs : pollMsMax;
    return Math.max(0, Math.min(waitMs, (this.#commitAtMs ?? Infinity) - clock.monotonicMs()));
  }

  /** Returns whether calls remain. Only after the step do the pools show why a task is behind. */
  #stepCalls(): boolean {
    const { platform, setup } = this.#parts;
    const nowMs = platform.clock.monotonicMs();
    const behind = this.assigned.filter((assigned) => assigned.checkCalls(nowMs));
    const hasCalls = this.#calls.step(this.#tasks);
    for (const { task, partitions, unfinished } of behind)
      setup.notices.behindCalls(partitions, unfinished, this.#calls.exhaustedConcurrencyOf(task as Task));
    return hasCalls;
  }

  /** How much later than `commitIntervalMs` an instance commits while it is behind. */
  #commitDelayMs(): number {
    const { commitIntervalMs, backlogCommitIntervalMs } = this.#parts.settings;
    const forBacklogMs = this.isBehind ? Math.max(0, backlogCommitIntervalMs - commitIntervalMs) : 0;
    if (!this.assigned.some(({ isBehindCalls }) => isBehindCalls)) return forBacklogMs;
    // While a commit waits a second for one slow call, the tasks take no record. With such a wait every 100 ms, they would never catch up.
    return Math.max(forBacklogMs, Math.min(callWaitsPerCommit * this.#callWaitMs, callCommitDelayMsMax));
  }

  #hasWork(): boolean {
    return this.assigned.some(({ hasProgress, task }) => hasProgress || task?.hasChanges === true);
  }

  /** `calls`: those that it waits for. A task that ends must finish all, or its successor would repeat them. */
  async #commit(calls: 'all' | 'needed'): Promise<void> {
    const { clock } = this.#parts.platform;
    const startMs = clock.monotonicMs();
    this.#commitAtMs = undefined;
    await this.#calls.drain(this.#tasks, calls);
    this.#callWaitMs = clock.monotonicMs() - startMs;
    if (!this.#hasWork()) return;
    const running = this.assigned.filter(({ task }) => task !== undefined);
    const committing = this.#writer.commit(running, this.#state, this.layout);
    this.committing = committing.catch(() => undefined);
    await this.#calls.during(committing, this.#tasks);
    if (!this.#parts.setup.evidence.needsComparison) return;
    await compareEvidence(
      this.#parts,
      this.consumer,
      running.flatMap(({ partitions }) => partitions),
    );
  }
}

/** Separates the address from the rest of a client id. */
export const addressMark = '@address=';

function isFull(tasks: readonly Task[]): boolean {
  let [entries, bytes] = [0, 0];
  for (const task of tasks) {
    entries += task.changed + task.outputs.length;
    bytes += task.unsentBytes;
  }
  return entries >= uncommittedEntriesMax || bytes >= unsentBytesMax;
}

function reportMissed(
  { plan, settings, setup }: InstanceParts,
  { topic, partition, offset, continuesAt }: MissedOffsets,
): void {
  const count = continuesAt - offset;
  const reason = `${counted(count, 'record')} of ${topic}-${partition}, from offset ${offset} on, had been deleted before the application read them`;
  // A store would stay wrong for ever.
  if ((settings.onMissedInput ?? (plan.changelogs().length > 0 ? 'stop' : 'warn')) === 'stop')
    throw new StreamsError('inputMissed', `${reason}; to go on without them, start it once with onMissedInput: 'warn'`);
  setup.notices.missed(`${topic}-${partition}`, reason, count);
}

function lossError(): RequestFailedError {
  return new RequestFailedError('the group has given the partitions of this instance to others', { retriable: true });
}

/**
 * Compares the `KeyEvidence` of this instance with that which all instances have committed. Call it after a commit of the offsets of `own`.
 * Throws if a join can miss pairs.
 */
async function compareEvidence(
  { admin, plan, setup: { evidence } }: InstanceParts,
  consumer: Consumer,
  own: readonly TopicPartition[],
): Promise<void> {
  // This waits until the commit is visible. Otherwise two instances that commit at once could each read the offsets without the other's.
  await consumer.committed(own);
  const [group] = await admin.describeGroups([plan.applicationId], { lag: false });
  for (const source of evidence.sources)
    for (const { topic, metadata } of group?.offsets ?? [])
      if (topic === source.topic.name) evidence.add(source, decodeMarks(metadata).keys);
  evidence.needsComparison = false;
}
