/** A started instance: its storage and clients, and one membership after another. */

import { Admin } from '@ottla/admin';
import { messageOf, randomUuid, type Timer } from '@ottla/base';
import { type ClientPlatform, wait } from '@ottla/client-core';
import { isClusterError, resetCommand, StreamsError } from '../errors.ts';
import type { Plan } from '../graph/plan.ts';
import {
  fencedAgainMsMin,
  noticeIntervalMs,
  purgeIntervalMs,
  recordReserveBytes,
  rejoinPauseMs,
  topicCheckMs,
} from '../limits.ts';
import { openDiskStorage } from '../main.ts';
import type { StreamsSettings } from '../options.ts';
import { memoryStorage } from '../state/storage.ts';
import { KeyEvidence } from '../task/key-evidence.ts';
import { Notices } from '../task/notices.ts';
import type { TopicRules } from '../task/records.ts';
import type { TaskSetup } from '../task/task-setup.ts';
import { TaskTracing } from '../task/task-tracing.ts';
import { repeat, startChores } from './chores.ts';
import { countCommitted } from './committed-records.ts';
import { GlobalTables } from './global-tables.ts';
import { LocalState } from './local-state.ts';
import { Member } from './member.ts';
import { isRefusal, refreshRules } from './output-rules.ts';
import { type InstanceParts, isPassing, persistently, type StreamsCounts } from './parts.ts';
import { Progress } from './progress.ts';
import { loadToEncode } from './schemas.ts';
import { changeOfLives, changeOfMatches, OutputWatch } from './topic-watch.ts';
import { type Layout, partitionsOf, prepareTopics } from './topics.ts';

export interface InstanceInput {
  readonly plan: Plan;
  readonly settings: StreamsSettings;
  readonly platform: ClientPlatform;
  readonly counts: StreamsCounts;
}

export class Instance {
  readonly parts: InstanceParts;
  readonly state: LocalState;
  readonly globals: GlobalTables;
  readonly progress: Progress;
  member: Member | undefined;
  /** Set when the topics are checked and the global tables are loaded. */
  layout: Layout | undefined;
  readonly #outputs: OutputWatch;
  /** Makes an instance without stages load its global tables again. */
  #reload: (() => void) | undefined;
  #isClosing = false;
  /** On the wall clock, by which a transactional id expires. */
  #fencedAtMs = -Infinity;
  #stopMember: ((timeoutMs?: number) => void) | undefined;
  #failure: { readonly error: unknown } | undefined;
  readonly #stopping = Promise.withResolvers<undefined>();

  static async open(input: InstanceInput): Promise<Instance> {
    const { stateDirectory, applicationId } = input.settings;
    const id = randomUuid(input.platform.randomness);
    const storage =
      stateDirectory === undefined ? memoryStorage(id) : await openDiskStorage(stateDirectory, applicationId, id);
    return new Instance(input, storage);
  }

  private constructor(input: InstanceInput, storage: InstanceParts['storage']) {
    const { plan, settings, platform, counts } = input;
    const { maxAheadMs, onAhead, partitionIdleMs } = settings;
    const rules = new Map<string, TopicRules>();
    const setup: TaskSetup = {
      notices: new Notices(counts, platform.logger, plan.applicationId),
      evidence: new KeyEvidence(plan.graph, settings.onMisplaced),
      ...{ maxAheadMs, onAhead, partitionIdleMs, rules },
      wallMs: () => platform.clock.wallMs(),
      ...{ plan, counts, onError: settings.onError, recordBytesMax: settings.maxRequestSize - recordReserveBytes },
      storePartitionOf: ({ name }, partition) => storage.storePartition(`${name}/${partition}`),
      skipped: ({ message }) => platform.logger.warn('streams.record.skipped', { reason: message }),
      tracing: settings.tracing && new TaskTracing(settings.tracing),
    };
    this.parts = {
      storage,
      ...input,
      setup,
      rules,
      admin: new Admin(settings.client),
      isClosing: () => this.#isClosing,
    };
    const failed = (error: unknown): void => {
      this.#failure ??= { error };
      this.stop();
    };
    this.state = new LocalState(this.parts, failed);
    this.globals = new GlobalTables(this.parts, failed);
    this.progress = new Progress(this.parts);
    this.#outputs = new OutputWatch(this.parts);
  }

  /** Whether all tasks that the instance has now are running. */
  get isRestored(): boolean {
    const { member } = this;
    if (member === undefined) return this.parts.plan.stages.length === 0;
    return member.isConfirmed && member.assigned.every(({ task }) => task !== undefined);
  }

  /** Ends after `stop`, or with an error. It releases everything in both cases. */
  async run(): Promise<void> {
    const { plan, admin, storage, setup } = this.parts;
    const stopRefresh = repeat(this.parts, purgeIntervalMs, async () => {
      if (plan.globals.length > 0 && this.layout !== undefined) await this.globals.refresh();
      if (this.layout !== undefined) await refreshRules(this.parts);
    });
    const stopWatch = repeat(this.parts, topicCheckMs, () => this.#checkTopics());
    const stopSummaries = repeat(this.parts, noticeIntervalMs, async () => setup.notices.summarize());
    try {
      await this.#serve();
    } finally {
      this.stop();
      stopRefresh();
      stopWatch();
      stopSummaries();
      setup.notices.summarize();
      await Promise.all([this.state.close(), this.globals.close(), this.progress.close(), admin.close()]);
      await storage.close();
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  /** `timeoutMs` limits the last commit. */
  stop(timeoutMs?: number): void {
    this.#isClosing = true;
    this.#stopMember?.(timeoutMs);
    this.#stopping.resolve(undefined);
  }

  /** Resolves when the instance reads the topics that its patterns match at present. It does not wait for the periodic check. */
  async matchedLayout(signal: AbortSignal | undefined): Promise<Layout> {
    return this.progress.poll<Layout>(signal, async () => {
      const { member } = this;
      if (member === undefined) return false;
      const hasChanged = await persistently(this.parts, () => this.#rejoinIfChanged(member.layout));
      return !hasChanged && member === this.member && member.layout;
    });
  }

  async #serve(): Promise<void> {
    const { plan, platform, counts } = this.parts;
    for (let isFirst = true; ; isFirst = false) {
      const layout = await Promise.race([this.#prepare(isFirst), this.#stopping.promise]);
      if (layout === undefined || this.parts.isClosing()) return;
      this.layout = layout;
      if (plan.stages.length === 0) {
        await Promise.race([this.#stopping.promise, new Promise<void>((resolve) => (this.#reload = resolve))]);
        if (this.parts.isClosing()) return;
        continue;
      }
      const member = new Member(this.parts, this.state, layout);
      const stopChores = startChores(this.parts, member, this.state, this.progress);
      this.member = member;
      let limit: Timer | undefined;
      this.#stopMember = (timeoutMs = this.parts.settings.transactionTimeoutMs) => {
        member.request(() => undefined);
        limit ??= platform.timers.after(timeoutMs, () => member.abandon());
      };
      try {
        await member.run();
        await this.#outputs.finish();
        return;
      } catch (thrown) {
        const isKnownNow = await this.#isExplained(thrown, layout).catch(() => false);
        if (!isKnownNow && !isPassing(thrown) && (limit === undefined || !isClusterError(thrown))) throw thrown;
        platform.logger.warn('streams.work.discarded', { reason: messageOf(thrown) });
      } finally {
        stopChores();
        limit?.cancel();
        this.#stopMember = undefined;
        this.member = undefined;
      }
      if (this.parts.isClosing()) return;
      counts.rejoins += 1;
      await wait(platform.timers, rejoinPauseMs);
    }
  }

  async #checkTopics(): Promise<void> {
    if (this.layout !== undefined && !(await this.#rejoinIfChanged(this.layout))) await this.#outputs.check();
  }

  /** Returns whether the topics that the instance reads have changed. */
  async #rejoinIfChanged(layout: Layout): Promise<boolean> {
    const { member } = this;
    const change =
      (await changeOfLives(this.parts.admin, layout, [...layout.lifeIds.keys()])) ??
      (await changeOfMatches(this.parts));
    if (change === undefined) return false;
    member?.request(() => Promise.reject(change));
    this.#reload?.();
    return true;
  }

  /** Whether the next membership knows more about this failure. */
  async #isExplained(thrown: unknown, layout: Layout): Promise<boolean> {
    // With the present rules of the topic, the task finds the record that was refused.
    if (isRefusal(thrown)) return refreshRules(this.parts);
    if (!isClusterError(thrown) || isPassing(thrown) || this.#isClosing) return false;
    if (thrown.code === 'producerFenced') return this.#mayHaveExpired();
    return (await changeOfLives(this.parts.admin, layout, [...layout.lifeIds.keys()])) !== undefined;
  }

  /**
   * The transactional id of an instance expires after seven days without input, and the next membership registers it again. An instance
   * that is soon fenced a second time shares its id with another one, as after a copy of its state directory.
   */
  #mayHaveExpired(): boolean {
    const previousMs = this.#fencedAtMs;
    this.#fencedAtMs = this.parts.platform.clock.wallMs();
    return this.#fencedAtMs - previousMs >= fencedAgainMsMin;
  }

  async #prepare(isFirst: boolean): Promise<Layout> {
    const layout = await persistently(this.parts, () => prepareTopics(this.parts, isFirst));
    if (isFirst) await persistently(this.parts, () => checkOffsets(this.parts, layout, this.progress));
    await persistently(this.parts, () => refreshRules(this.parts));
    await this.#outputs.check();
    await loadToEncode(this.parts);
    await this.globals.load(layout);
    return layout;
  }
}

/**
 * The offsets of a group can be lost while its changelogs stay. All input would then be added to the state a second time. So this throws
 * if the application has state and no offsets. Without transactions, that is also normal before the first commit.
 */
async function checkOffsets(parts: InstanceParts, layout: Layout, progress: Progress): Promise<void> {
  const { plan, settings, admin } = parts;
  const changelogs = plan.changelogs();
  if (settings.guarantee !== 'exactlyOnce' || changelogs.length === 0 || (await progress.hasBegun(layout))) return;
  const ends = (await admin.listOffsets(partitionsOf(changelogs, layout), 'latest')).filter(({ offset }) => offset > 0);
  // Another instance may have made the first commit meanwhile.
  if (ends.length === 0 || (await countCommitted(parts, ends, 1)) === 0 || (await progress.hasBegun(layout))) return;
  const { applicationId } = plan;
  throw new StreamsError(
    'incompatibleTopology',
    `application ${applicationId} has state, but the offsets of its group have expired or were deleted, so its input would count twice; set them with "ottla group reset-offsets", or run ${resetCommand(applicationId)}`,
  );
}
