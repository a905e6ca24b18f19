import { ErrorCode, messageOf, type Repeater, repeat, SerialQueues, waitAtMost } from '@ottla/base';
import { SourceClient, type SourceConfig } from '@ottla/kafka-source';
import { type MirrorState, mirrorCoordinator, topicsOfMirror, unknownMirror } from '@ottla/metadata-core';
import { sourceConfigOf } from '../context.ts';
import { choiceOf, choiceSetting, isFinished } from '../plans/choice.ts';
import { blocker, MirrorError, type Notice, remark, stopsCopy, warning } from '../plans/notices.ts';
import { syncAccess } from './sync-access.ts';
import { errorOf, type SyncContext } from './sync-context.ts';
import { syncGroups } from './sync-groups.ts';
import type { SyncResult, SyncRun } from './sync-run.ts';
import { releaseSubjects, syncSchemas } from './sync-schemas.ts';
import { syncTopics } from './sync-topics.ts';
import { watchSource } from './watch-source.ts';

export type SyncPart = 'topics' | 'groups' | 'access' | 'schemas' | 'promoted';

const parts: Readonly<Record<SyncPart, (run: SyncRun) => Promise<SyncResult>>> = {
  topics: syncTopics,
  groups: syncGroups,
  access: syncAccess,
  schemas: syncSchemas,
  promoted: watchSource,
};

const nothing: SyncResult = { count: 0, notices: [] };

/**
 * Keeps a mirror's topics, group offsets, ACLs and schemas equal to those of its source. Each of these is a *part* of the sync, and the
 * part `promoted` watches the source for writes after a promotion. On the broker that coordinates the mirrors, each part has its own loop,
 * so a slow registry does not delay the offsets. Other brokers use only the connection, for `verify`.
 */
export class MirrorSync {
  readonly name: string;
  readonly #context: SyncContext;
  /** The runs of one part never overlap: offsets from a periodic run must not overwrite the last ones of a promotion. */
  readonly #queues = new SerialQueues<SyncPart>();
  /** One for each part. Empty unless this broker coordinates the mirror. */
  #loops: readonly Repeater[] = [];
  readonly #results = new Map<SyncPart, SyncResult>();
  #connection: { readonly source: SourceClient; readonly config: SourceConfig } | undefined;
  /** The version of the mirror that the connection and the loops belong to. */
  #version = 0;
  #groupsSyncedMs: number | undefined;
  readonly #outage = { lastMs: Number.NEGATIVE_INFINITY };
  /** Counts the calls of `endRegistryReading`. A run with `mayBeEnded` stops reading the registry when this rises. */
  #endedReadings = 0;
  #isClosed = false;

  constructor(context: SyncContext, name: string) {
    this.#context = context;
    this.name = name;
  }

  /** Throws if it has been deleted. */
  get mirror(): MirrorState {
    const mirror = this.#context.metadata.image().links.get(this.name);
    if (mirror === undefined) throw errorOf(unknownMirror(this.name));
    return mirror;
  }

  get connection(): Pick<SyncRun, 'source' | 'config'> {
    if (this.#isClosed) throw notCoordinator();
    if (this.#connection === undefined) {
      const config = sourceConfigOf(this.#context, this.mirror);
      const source = new SourceClient(this.#context, config, { clusterId: this.mirror.sourceClusterId });
      this.#connection = { source, config };
    }
    return this.#connection;
  }

  /** The notices of each part's last run, without duplicates: all parts report an unreachable source with the same words. */
  get notices(): Notice[] {
    const all = [...this.#results.values()].flatMap(({ notices }) => notices);
    return [...new Map(all.map((notice) => [notice.message, notice])).values()];
  }

  get groupsSyncedAgoMs(): number | undefined {
    return this.#groupsSyncedMs === undefined
      ? undefined
      : Math.round(this.#context.clock.monotonicMs() - this.#groupsSyncedMs);
  }

  hasRun(part: SyncPart): boolean {
    return this.#results.has(part);
  }

  count(part: SyncPart): number {
    return this.#results.get(part)?.count ?? 0;
  }

  /** Restarts or stops the loops if the mirror or its coordinator has changed. */
  follow(): void {
    const { mirror } = this;
    const shouldRun = this.#isCoordinator && mirror.settings.has(choiceSetting);
    if (mirror.version === this.#version && shouldRun === this.#loops.length > 0) return;
    this.#version = mirror.version;
    this.#stop();
    if (shouldRun) this.#loops = (Object.keys(parts) as SyncPart[]).map((part) => this.#startLoop(part));
    else this.#results.clear();
  }

  /** Runs one part, once any earlier run of it has ended. Never rejects: a failure is a notice of the kind `source`. */
  sync(part: SyncPart, { mayBeEnded = false }: { mayBeEnded?: boolean } = {}): Promise<SyncResult> {
    const endedBefore = this.#endedReadings;
    const isEnded = (): boolean => mayBeEnded && this.#endedReadings > endedBefore;
    return this.#queues.run(part, async () => {
      const version = this.#version;
      const result = await this.#run(part, isEnded).catch((error: unknown) => this.#failure(part, error));
      // An update closes the connection, which is no failure of the source.
      if (version === this.#version && this.#isCoordinator && !isEnded()) this.#storeResult(part, result);
      return result;
    });
  }

  /**
   * Cancels a periodic reading of the registry at its next request. Clients are stopped during a promotion, so it must not wait for one.
   */
  endRegistryReading(): void {
    this.#endedReadings += 1;
  }

  /** Runs each part once. Topics come before groups, because offsets can be stored only for topics that exist. */
  async syncAll(): Promise<void> {
    const cluster = async (): Promise<void> => {
      for (const part of ['access', 'topics', 'groups', 'promoted'] as const) await this.sync(part);
    };
    await Promise.all([cluster(), this.sync('schemas')]);
  }

  /** Runs `task` while no periodic run copies offsets. */
  withoutGroupSync<Result>(task: () => Promise<Result>): Promise<Result> {
    return this.#queues.run('groups', task);
  }

  /** Copies the offsets in the topics of a promotion. Call it within `withoutGroupSync`. */
  syncLastOffsets(topics: ReadonlySet<string>): ReturnType<typeof syncGroups> {
    return syncGroups(this.#newRun('groups'), topics);
  }

  /** Runs `task` while no schemas are imported. */
  withoutImports(task: () => Promise<void>): Promise<void> {
    return this.#queues.run('schemas', task);
  }

  /** Opens the subjects of the promoted topics to clients, and drops the problems of parts that have no work left. */
  async finishPromotion(): Promise<void> {
    this.endRegistryReading();
    await this.withoutImports(() => releaseSubjects(this.#context, this.mirror, 'unfollowed'));
    if (!isFinished(this.#context.metadata.image(), this.mirror)) return;
    for (const part of this.#results.keys()) if (part !== 'promoted') this.#storeResult(part, nothing);
  }

  /** Waits for `work`, which must not reject, but at most this long. */
  within(ms: number, work: Promise<unknown>): Promise<void> {
    return waitAtMost(this.#context.timers, ms, work);
  }

  close(): void {
    this.#isClosed = true;
    this.#stop();
  }

  get #isCoordinator(): boolean {
    return !this.#isClosed && mirrorCoordinator(this.#context.metadata.image()) === this.#context.nodeId;
  }

  #stop(): void {
    for (const loop of this.#loops) loop.stop();
    this.#loops = [];
    this.#connection?.source.close();
    this.#connection = undefined;
  }

  #startLoop(part: SyncPart): Repeater {
    const { syncIntervalMs } = choiceOf(this.mirror);
    return repeat(this.#context.timers, 0, async () => {
      const { pauseMs = 0 } = await this.sync(part, { mayBeEnded: part === 'schemas' });
      return Math.max(pauseMs, syncIntervalMs);
    });
  }

  async #run(part: SyncPart, isEnded: () => boolean): Promise<SyncResult> {
    const { metadata, clock } = this.#context;
    if (part === 'schemas') await releaseSubjects(this.#context, this.mirror, 'unfollowed');
    if (this.mirror.isPaused && part !== 'promoted')
      return { count: this.count(part), notices: this.#lastingNotices(part) };
    if (part !== 'promoted' && isFinished(metadata.image(), this.mirror)) return nothing;
    const beganMs = clock.monotonicMs();
    const { count, notices, pauseMs = 0, isPartial = false } = await parts[part](this.#newRun(part, isEnded));
    if (part === 'groups' && !isPartial && !notices.some(({ blocks }) => blocks)) this.#groupsSyncedMs = beganMs;
    return { count, notices, pauseMs };
  }

  #newRun(part: SyncPart, isEnded?: () => boolean): SyncRun {
    const mirror = (): MirrorState => {
      if (!this.#isCoordinator) throw notCoordinator();
      if (this.mirror.isPaused && part !== 'promoted') throw new MirrorError(`mirror ${this.name} is paused`);
      if (isEnded?.() === true) throw new MirrorError('a promotion has ended this reading');
      return this.mirror;
    };
    const topicsAtStart = topicsOfMirror(this.#context.metadata.image(), this.name);
    return { context: this.#context, ...this.connection, isCheck: false, outage: this.#outage, topicsAtStart, mirror };
  }

  #failure(part: SyncPart, error: unknown): SyncResult {
    // A failure of the registry is no outage of the source's brokers, because it is a separate server.
    if (part !== 'schemas') this.#outage.lastMs = this.#context.clock.monotonicMs();
    // After a move or a disaster, the source is expected to be gone.
    const notice =
      part === 'promoted'
        ? remark('source', '', `later writes and topics at the source cannot be seen: ${messageOf(error)}`)
        : blocker('source', '', messageOf(error));
    return { count: this.count(part), notices: [notice, ...this.#lastingNotices(part)] };
  }

  /** The notices of the last run that stay true while the source is not read. */
  #lastingNotices(part: SyncPart): Notice[] {
    return (this.#results.get(part)?.notices ?? []).flatMap((notice) => {
      const { kind, name, message, blocks, warns, isForMove = false } = notice;
      // The cause may be gone, but the topic or subject is still missing here.
      if (blocks && (kind === 'topic' || kind === 'schema')) return warning(kind, name, message);
      return kind === 'write' || warns || isForMove ? notice : [];
    });
  }

  #storeResult(part: SyncPart, result: SyncResult): void {
    const wasBlocked = this.#results.get(part)?.notices.some(stopsCopy) === true;
    const problem = result.notices.find(stopsCopy);
    if (problem !== undefined && !wasBlocked)
      this.#context.logger.warn('mirror.sync.blocked', { link: this.name, part, reason: problem.message });
    this.#results.set(part, result);
  }
}

export function notCoordinator(): MirrorError {
  return new MirrorError(
    'this broker does not coordinate the mirrors; ask the one that ListMirrors names',
    ErrorCode.NOT_COORDINATOR,
  );
}
