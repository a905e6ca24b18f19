/**
 * The topics that a source task writes. A position means that the records before it are in their topics, which is untrue once a topic is
 * deleted or replaced. So the id of each topic is committed with the positions. A task compares the ids at its start, and starts again
 * when one changes.
 */
import { isUnauthorized } from '@ottla/client-core';
import { type ConnectRecord, type SourcePosition, type SourceTask, warn } from '@ottla/connect';
import { topicSettingsOf } from '../config/pipeline.ts';
import { missedWarningMs, topicCheckMs, topicOriginsMax, topicOriginsWarningRatio } from '../limits.ts';
import type { Positions, WrittenTopic } from './positions.ts';
import type { Encoded } from './stages.ts';
import { type TaskRun, unlessAborted } from './task-run.ts';
import { offsetsOf } from './topic-reader.ts';
import { declareUses, ensureTopic, findTopic, positionsTopicOf } from './topics.ts';

interface TopicParts {
  readonly run: TaskRun;
  readonly positions: Positions;
  readonly source: SourceTask;
  readonly isOutbox: boolean;
  /** The topic of the positions has no record, not even the tombstones of a reset. */
  readonly isFirstStart: boolean;
}

const cleanupNames = ['cleanup.policy', 'retention.ms', 'retention.bytes'];

export class SourceTopics {
  /** Whether the source can publish its data again. The rows of an outbox are usually deleted by then. */
  readonly mayDrop: boolean;
  readonly #parts: TopicParts;
  readonly #positionsTopic: string;
  readonly #written: Map<string, WrittenTopic>;
  /** The topics that this run has prepared, with the origins of their records. */
  readonly #used = new Map<string, Set<string>>();
  /** Replaced topics whose restore goes on. They keep their old ids in `#written`, so the start after the restore finds the loss. */
  readonly #restoring = new Set<string>();
  readonly #compacted = new Map<string, boolean>();
  /** The topics whose configs the worker may not read. */
  readonly #unreadableConfigs = new Set<string>();
  /** The changed entries of `#written`, and the origins that have lost records. Both are committed with the next batch. */
  readonly #changed = new Set<string>();
  readonly #losses = new Map<string, 'replaced' | 'keyless'>();
  #isDeclared = false;

  constructor(parts: TopicParts, written: Map<string, WrittenTopic>) {
    this.#parts = parts;
    this.#written = written;
    this.#positionsTopic = positionsTopicOf(parts.run.spec.runtime.group, parts.run.context.connector);
    this.mayDrop = parts.source.topicLacksRecords !== undefined && !parts.isOutbox;
  }

  /** Compares the stored topic ids with the present ones, and adopts those that are missing. `routed` applies the transforms to a topic. */
  async start(routed: (origin: string) => string | undefined): Promise<void> {
    const { run, source } = this.#parts;
    const ids = await this.#presentIds();
    if (this.#parts.isFirstStart) await this.#findLostPositions();
    for (const [topic, written] of this.#written) {
      const topicId = ids.get(topic) ?? '';
      if (written.topicId !== '' && written.topicId !== topicId)
        await this.#handleReplacedTopic(topic, { ...written, topicId });
      this.#showLoss(topic);
    }
    this.#recordTopicId(this.#positionsTopic, ids.get(this.#positionsTopic));
    for (const origin of source.topics?.() ?? []) {
      const topic = routed(origin);
      if (topic !== undefined) this.#recordTopicId(topic, ids.get(topic), origin);
    }
    run.repeat(() => this.#checkTopicIds());
    run.repeat(() => this.#declare());
  }

  has(topic: string, origin: string): boolean {
    const origins = this.#used.get(topic);
    return origins !== undefined && (origins.has(origin) || origins.size >= topicOriginsMax);
  }

  /** Creates the topic if necessary, and records its id and the record's origin. Call it before the first such record. */
  async add({ topic, key }: Encoded, record: ConnectRecord): Promise<void> {
    const { runtime, pipeline, events } = this.#parts.run.spec;
    if (!this.#used.has(topic)) await this.#create(topic, key !== null || record.compactionKey !== undefined);
    const described = await findTopic(runtime.admin, topic);
    // The check takes the id later if the node does not know the new topic yet.
    this.#recordTopicId(topic, described?.topicId ?? '', record.topic);
    this.#used.getOrInsertComputed(topic, () => new Set()).add(record.topic);
    events.usesTopic(pipeline.scrubber.text(topic));
  }

  /** Whether the topic is being restored. Its records are dropped, or they would hold up all tables. The later copy has their rows. */
  isRestoring(topic: string): boolean {
    return this.#restoring.size > 0 && this.#restoring.has(topic);
  }

  /** Returns a promise only if the result is not known. */
  isCompacted(topic: string): boolean | Promise<boolean> {
    return this.#compacted.get(topic) ?? this.#readPolicy(topic);
  }

  /** Also true if the worker lacks the right to find that out. */
  async mayBeCompacted(topic: string): Promise<boolean> {
    return (await this.isCompacted(topic)) || this.#unreadableConfigs.has(topic);
  }

  droppedKeyless(origin: string): void {
    if (!this.#losses.has(origin)) this.#losses.set(origin, 'keyless');
  }

  /** A new id is committed together with the source's note of the loss, so that no crash forgets the loss. */
  takeChanges(): { readonly records: Encoded[]; readonly positions: SourcePosition[] } {
    const { positions, source } = this.#parts;
    const changes = {
      records: [...this.#changed].map((topic) => positions.recordOfTopic(topic, this.#written.get(topic) ?? null)),
      positions: [...this.#losses].flatMap(([origin, cause]) => source.topicLacksRecords?.(origin, cause) ?? []),
    };
    this.#changed.clear();
    this.#losses.clear();
    return changes;
  }

  async #create(topic: string, hasKey: boolean): Promise<void> {
    const { context, spec } = this.#parts.run;
    const { admin } = spec.runtime;
    const bytesMax = spec.pipeline.common['producer.override.max.request.size'];
    const settings = { ...topicSettingsOf(spec.pipeline, topic) };
    if (bytesMax > 1_048_576) settings['max.message.bytes'] ??= String(bytesMax + 1_024);
    const { plugin } = spec.pipeline;
    const hasTables = plugin.kind === 'source' && plugin.publishesTables === true && !this.#parts.isOutbox;
    // Compaction is no default: it rejects the rows of a table that loses its key, and merges tables that are routed to one topic.
    if (hasTables && cleanupNames.every((name) => settings[name] === undefined)) settings['retention.ms'] = '-1';
    const policy = settings['cleanup.policy'] ?? '';
    if (!hasKey && this.mayDrop && policy.includes('compact') && (await findTopic(admin, topic)) === undefined) {
      settings['cleanup.policy'] = 'delete';
      if (!policy.includes('delete')) settings['retention.ms'] = '-1';
      warn(
        context,
        `The topic ${topic} was created without compaction, because its rows have no key. It keeps each change.`,
      );
    }
    await ensureTopic(admin, topic, settings);
  }

  async #readPolicy(topic: string): Promise<boolean> {
    const { admin } = this.#parts.run.spec.runtime;
    const [policy] = await admin
      .describeConfigs({ type: 'topic', name: topic }, ['cleanup.policy'])
      .catch((error: unknown) => {
        if (!isUnauthorized(error)) throw error;
        this.#unreadableConfigs.add(topic);
        return [];
      });
    const isCompacted = policy?.value?.includes('compact') === true;
    this.#compacted.set(topic, isCompacted);
    return isCompacted;
  }

  /** Stores a topic's id and origin. It never replaces a stored id, because that would hide a loss. */
  #recordTopicId(topic: string, presentId: string | undefined, origin?: string): void {
    if (presentId === undefined) return;
    const old = this.#written.get(topic) ?? { topicId: '', origins: [] };
    const topicId = old.topicId || presentId;
    const isNew = origin !== undefined && !old.origins.includes(origin) && old.origins.length < topicOriginsMax;
    if (isNew || topicId !== old.topicId)
      this.#set(topic, { ...old, topicId, origins: isNew ? [...old.origins, origin] : old.origins });
    if (origin !== undefined && this.mayDrop) this.#showOrigins(topic, old.origins.length + (isNew ? 1 : 0));
  }

  /** Only for topics that this run writes, so the warning ends when the tables are routed elsewhere. */
  #showOrigins(topic: string, count: number): void {
    const { context, spec } = this.#parts.run;
    spec.events.usesOrigins?.(count / topicOriginsMax);
    if (count < topicOriginsWarningRatio * topicOriginsMax) return;
    warn(
      context,
      `The topic ${topic} has received at least ${100 * topicOriginsWarningRatio}% of the ${topicOriginsMax} tables that a source remembers for one topic. At that limit, they are not copied again if the topic is deleted or replaced. Change the transforms to spread the tables over several new topics.`,
    );
  }

  #set(topic: string, written: WrittenTopic): void {
    this.#written.set(topic, written);
    this.#changed.add(topic);
    this.#isDeclared = false;
  }

  /** Detects that the positions topic was deleted. Its stored id went with it, so only its `originId` shows a predecessor. */
  async #findLostPositions(): Promise<void> {
    const found = await findTopic(this.#parts.run.spec.runtime.admin, this.#positionsTopic);
    if (found !== undefined && found.life.originId !== found.topicId)
      await this.#handleReplacedTopic(this.#positionsTopic, { topicId: found.topicId, origins: [] });
  }

  async #handleReplacedTopic(topic: string, present: WrittenTopic): Promise<void> {
    const { context } = this.#parts.run;
    if (!this.mayDrop || topic === this.#positionsTopic || present.origins.length >= topicOriginsMax)
      this.#set(topic, { ...present, lostAtMs: context.clock.wallMs() });
    else if (await this.#isBeingRestored(topic)) {
      this.#restoring.add(topic);
      warn(
        context,
        `The topic ${topic} is being restored. Its changes are left out until then, and its table must be copied again afterwards.`,
      );
    } else {
      this.#set(topic, present);
      for (const origin of present.origins) this.#losses.set(origin, 'replaced');
    }
  }

  #showLoss(topic: string): void {
    const { context } = this.#parts.run;
    const leftMs = (this.#written.get(topic)?.lostAtMs ?? -Infinity) + missedWarningMs - context.clock.wallMs();
    if (leftMs <= 0) return;
    const end = warn(
      context,
      topic === this.#positionsTopic
        ? `The topic ${topic} was deleted or replaced, so the source has begun again or gone back to older positions. Its topics may have records twice, or lack changes from the time between.`
        : `The topic ${topic} was deleted or replaced, and may lack records that the source had published. To publish all again, stop the connector and run ottla connect offsets with --reset, or give ottla connect run --reset-offsets.`,
    );
    void context.sleep(leftMs).then(() => context.signal.aborted || end());
  }

  /** Infers a running restore from a topic that does not respond, because only an operator may list restores. */
  async #isBeingRestored(topic: string): Promise<boolean> {
    const { runtime } = this.#parts.run.spec;
    if (((await findTopic(runtime.admin, topic))?.life.continues.length ?? 0) === 0) return false;
    return (await unlessAborted(offsetsOf(runtime, topic, 'latest'), AbortSignal.timeout(topicCheckMs))) === undefined;
  }

  /** The ids of the existing topics. One that the worker may no longer see keeps its stored id, because it has lost nothing. */
  async #presentIds(): Promise<Map<string, string>> {
    const { admin } = this.#parts.run.spec.runtime;
    const ids = new Map((await admin.listTopics()).map(({ name, topicId }) => [name, topicId]));
    for (const [topic, written] of this.#written) {
      if (written.topicId === '' || ids.has(topic)) continue;
      const found = await findTopic(admin, topic).catch((error: unknown) => {
        if (isUnauthorized(error)) return written;
        throw error;
      });
      if (found !== undefined) ids.set(topic, found.topicId);
    }
    return ids;
  }

  async #checkTopicIds(): Promise<void> {
    const { run } = this.#parts;
    // The user may have changed a policy.
    this.#compacted.clear();
    const ids = await this.#presentIds();
    for (const [topic, { topicId }] of [...this.#written]) {
      if (topicId === '') this.#recordTopicId(topic, ids.get(topic));
      else if (topicId !== ids.get(topic) && !this.#restoring.has(topic))
        run.restart(`The topic ${topic} was deleted or replaced.`);
    }
    for (const topic of this.#restoring)
      if (!(await this.#isBeingRestored(topic))) run.restart(`The restore of ${topic} has ended.`);
  }

  /** A declaration replaces the whole list, so it includes the topics of the other tasks. */
  async #declare(): Promise<void> {
    if (this.#isDeclared) return;
    const { run, positions } = this.#parts;
    this.#isDeclared = true;
    try {
      const others = run.context.taskCount > 1 ? (await positions.readWithTopics(run.context.signal)).topics : [];
      const topics = [...new Map([...others, ...this.#written])].flatMap(([topic, { topicId }]) =>
        topicId === '' ? [] : topic,
      );
      if (!run.spec.stopping.aborted) await declareUses(run.spec.runtime, run.spec.pipeline, topics);
    } catch (error) {
      this.#isDeclared = false;
      throw error;
    }
  }
}
