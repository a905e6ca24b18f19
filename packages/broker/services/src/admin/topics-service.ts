import { authorizedOperations, nodeCaller } from '@ottla/admission';
import { ErrorCode, noTopicId, outcome, type ProtocolOutcome, success, type TopicId } from '@ottla/base';
import { type Caller, clusterResource, type Operation } from '@ottla/login';
import {
  brokerConfigValue,
  type CreatedTopic,
  clusterConfigDeclarations,
  type DeletedTopic,
  isInternalTopic,
  type NewTopic,
  type PartitionGrowth,
  type ReplicationSource,
  replicationSourceOf,
  type TopicReference,
  topicNameProblem,
  uncreated,
  undeleted,
} from '@ottla/metadata-core';
import { topicDenial, topicNamed, topicOf, unknownTopic } from '@ottla/partitions';
import { offsetsTopicName } from '../groups/groups-service.ts';
import {
  adminWaitMsMax,
  autoCreateTopicsPerRequestMax,
  autoCreateWaitMsMax,
  topicsDeletedPerCommandMax,
} from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';
import { transactionTopicName } from '../transactions/transaction-coordinators.ts';
import { audited } from './audited.ts';
import { describeTopic } from './describe-topic.ts';
import type { OnDemandOutcome, PartitionStorage, TopicDescription } from './topics-types.ts';

export type TopicsContext = ServiceContext<
  'nodeId' | 'metadata' | 'partitions' | 'admission' | 'readiness' | 'defaults'
>;

/** The result of adding partitions to one topic. */
export interface GrownTopic {
  readonly name: string;
  readonly outcome: ProtocolOutcome;
}

/**
 * Describes, creates and deletes topics, and adds partitions. A create request completes when the topic accepts
 * writes.
 */
export class TopicsService {
  readonly #context: TopicsContext;
  /** Topics that are being created automatically. Concurrent requests for the same topic share one command. */
  readonly #creating = new Map<string, Promise<OnDemandOutcome>>();

  constructor(context: TopicsContext) {
    this.#context = context;
  }

  /** The requested topics in that order, or all topics that the caller may see, sorted by name. */
  describe(caller: Caller, requested: readonly TopicReference[] | 'all'): TopicDescription[] {
    const topics = requested === 'all' ? this.namesOf(caller).map(topicNamed) : requested;
    return topics.map((topic) => this.#describeOne(caller, topic));
  }

  /** Like `describe`, but also shows the internal topics whose leaders are coordinators. Reading their records needs the usual rights. */
  describeForRouting(caller: Caller, requested: readonly TopicReference[] | 'all'): TopicDescription[] {
    if (requested === 'all') return this.describe(caller, requested);
    return requested.map((topic) =>
      this.#describeOne(this.#mayFindCoordinators(caller, topic.name) ? nodeCaller : caller, topic),
    );
  }

  /** Where the topic's replication factor comes from; undefined if that is not known. */
  replicationSourceOf(topicId: TopicId): ReplicationSource | undefined {
    const image = this.#context.metadata.image();
    const topic = image.topics.get(topicId);
    return topic && replicationSourceOf(image, topic, this.#context.defaults);
  }

  /** Those of the items whose topics the caller may see. */
  visible<Item extends { readonly topic: string }>(caller: Caller, items: readonly Item[]): Item[] {
    return items.filter(({ topic }) => this.#maySee(caller, topic));
  }

  /** The topics that the caller may not write. Call it before partitioning the records, whose errors would reveal a topic's partitions. */
  writeRefusals(caller: Caller, records: readonly { readonly topic: string }[]): ReadonlyMap<string, ProtocolOutcome> {
    const { admission } = this.#context;
    const refusals = new Map<string, ProtocolOutcome>();
    if (!admission.authorizer.isEnforced) return refusals;
    for (const name of new Set(records.map(({ topic }) => topic))) {
      const refusal = admission.refusal(caller, 'write', { kind: 'topic', name });
      if (refusal !== undefined) refusals.set(name, refusal);
    }
    return refusals;
  }

  /** The names of all topics that the caller may see, sorted. */
  namesOf(caller: Caller): readonly string[] {
    const names = [...this.#context.metadata.image().topicIds.keys()];
    return names.filter((name) => this.#maySee(caller, name)).sort();
  }

  /**
   * Creates missing topics if `auto.create.topics.enable` allows it. Resolves when they accept writes. Returns
   * undefined immediately if there is nothing to do. The map contains the result for each topic that was missing.
   */
  ensure(
    caller: Caller,
    requested: readonly TopicReference[],
  ): Promise<ReadonlyMap<string, OnDemandOutcome>> | undefined {
    const image = this.#context.metadata.image();
    const missing: string[] = [];
    for (const { name, topicId } of requested) {
      if (name === undefined || topicId !== undefined || isInternalTopic(name)) continue;
      if (!image.topicIds.has(name) && this.#maySee(caller, name)) missing.push(name);
    }
    if (missing.length === 0 || !this.#mayAutoCreate()) return undefined;
    return this.#ensureAll(caller, missing.slice(0, autoCreateTopicsPerRequestMax));
  }

  /** Creates topics. Resolves when they accept writes, or at the timeout. */
  async create(
    caller: Caller,
    request: { readonly topics: readonly NewTopic[]; readonly validateOnly: boolean; readonly timeoutMs: number },
  ): Promise<readonly CreatedTopic[]> {
    const { topics, validateOnly, timeoutMs } = request;
    const denied = new Set(topics.filter((topic) => !this.#mayCreate(caller, topic.name)));
    const allowed = topics.filter((topic) => !denied.has(topic)).map((topic) => ({ ...topic, wantsSafeMinimum: true }));
    const result = await submit(this.#context.metadata, { kind: 'createTopics', topics: allowed, validateOnly });
    const created = result.ok ? result.reply.topics : allowed.map((topic) => uncreated(topic.name, result.outcome));
    for (const { name, outcome: result, partitions, replicationFactor } of validateOnly ? [] : created)
      audited(this.#context, caller, {
        action: 'topic.create',
        outcome: result,
        fields: { topic: name, partitions, replicationFactor },
      });
    const ready = await Promise.all(created.map((topic) => this.#whenReady(topic, validateOnly ? 0 : timeoutMs)));
    const inOrder = ready.values();
    return topics.map((topic) =>
      denied.has(topic)
        ? uncreated(topic.name, this.#denial(caller, 'create', topicNamed(topic.name)))
        : (inOrder.next().value ?? uncreated(topic.name, outcome(ErrorCode.REQUEST_TIMED_OUT))),
    );
  }

  async delete(caller: Caller, topics: readonly TopicReference[]): Promise<readonly DeletedTopic[]> {
    const { metadata, defaults } = this.#context;
    if (!brokerConfigValue(metadata.image(), defaults, clusterConfigDeclarations.deleteTopicEnable))
      return topics.map((topic) => undeleted(topic, outcome(ErrorCode.TOPIC_DELETION_DISABLED)));
    const refusals = topics.map((topic) => this.#refusedDeletion(caller, topic));
    const deleted = await this.#deleteInParts(topics.filter((_, slot) => refusals[slot] === undefined));
    for (const { name, outcome: result } of deleted.values())
      audited(this.#context, caller, { action: 'topic.delete', outcome: result, fields: { topic: name } });
    return topics.map(
      (topic, slot) => refusals[slot] ?? deleted.get(topic) ?? undeleted(topic, outcome(ErrorCode.REQUEST_TIMED_OUT)),
    );
  }

  /** The result if the caller may not delete the topic. Unknown topics are not forwarded, because the metadata leader may know them. */
  #refusedDeletion(caller: Caller, topic: TopicReference): DeletedTopic | undefined {
    const { admission, metadata } = this.#context;
    // The metadata leader rejects a reference with both name and id, or with neither.
    if ((topic.name === undefined) === (topic.topicId === undefined)) return undefined;
    if (admission.permits(caller, 'delete', clusterResource)) return undefined;
    const known = topicOf(metadata, topic);
    const name = known?.name ?? topic.name;
    const isVisible = name === undefined || this.#maySee(caller, name);
    if (known === undefined && isVisible) return undeleted(topic, outcome(unknownTopic(topic)));
    if (!this.#may(caller, 'delete', name))
      return undeleted(isVisible ? { ...topic, name } : topic, this.#denial(caller, 'delete', topic));
    const mayName = topic.name === undefined || this.#may(caller, 'describe', name);
    return mayName ? undefined : undeleted(topic, this.#denial(caller, 'describe', topic));
  }

  /** Deletes many topics with several commands. After a failed command, the remaining topics get the same error. */
  async #deleteInParts(topics: readonly TopicReference[]): Promise<ReadonlyMap<TopicReference, DeletedTopic>> {
    const { metadata } = this.#context;
    const deleted = new Map<TopicReference, DeletedTopic>();
    let failed: ProtocolOutcome | undefined;
    for (const part of partsOf(topics, (topic) => topicOf(metadata, topic)?.id ?? topic.name ?? topic.topicId ?? '')) {
      const result = failed === undefined ? await submit(metadata, { kind: 'deleteTopics', topics: part }) : undefined;
      if (result?.ok === false) failed = result.outcome;
      for (const [index, topic] of part.entries()) {
        const reply = result?.ok === true ? result.reply.topics[index] : undefined;
        if (reply !== undefined) deleted.set(topic, reply);
        else if (failed !== undefined) deleted.set(topic, undeleted(topic, failed));
      }
    }
    return deleted;
  }

  /** Adds partitions to topics. Resolves when they accept writes, or at the timeout. */
  async grow(
    caller: Caller,
    request: {
      readonly topics: readonly PartitionGrowth[];
      readonly validateOnly: boolean;
      readonly timeoutMs: number;
    },
  ): Promise<readonly GrownTopic[]> {
    const { topics, validateOnly, timeoutMs } = request;
    const denied = new Set(topics.filter((topic) => !this.#may(caller, 'alter', topic.name)));
    const allowed = topics.filter((topic) => !denied.has(topic));
    const result = await submit(this.#context.metadata, { kind: 'createPartitions', topics: allowed, validateOnly });
    const grown = result.ok ? result.reply.topics : allowed.map(({ name }) => ({ name, outcome: result.outcome }));
    for (const [slot, { name, outcome: result }] of validateOnly ? [] : grown.entries())
      audited(this.#context, caller, {
        action: 'topic.grow',
        outcome: result,
        fields: { topic: name, partitions: allowed[slot]?.count },
      });
    if (!validateOnly) await Promise.all(grown.map(({ name }) => this.#whenOpen(name, timeoutMs)));
    const inOrder = grown.values();
    return topics.map((topic) =>
      denied.has(topic)
        ? { name: topic.name, outcome: this.#denial(caller, 'alter', topicNamed(topic.name)) }
        : (inOrder.next().value ?? { name: topic.name, outcome: outcome(ErrorCode.REQUEST_TIMED_OUT) }),
    );
  }

  /** The operations that the caller may perform on a topic, as Kafka's bit field. */
  authorizedOperations(caller: Caller, name: string): number {
    return authorizedOperations(this.#context.admission, caller, { kind: 'topic', name });
  }

  /** The offsets and the size of a partition that this broker stores. */
  storageOf(topicId: TopicId, index: number): PartitionStorage | undefined {
    const partition = this.#context.partitions.get(topicId, index);
    if (partition === undefined) return undefined;
    const { highWatermark, log } = partition;
    return {
      highWatermark,
      logStartOffset: partition.records.startOffset,
      logEndOffset: log.endOffset,
      sizeBytes: log.sizeBytes,
    };
  }

  #describeOne(caller: Caller, requested: TopicReference): TopicDescription {
    const { metadata, nodeId, partitions } = this.#context;
    const topic = topicOf(metadata, requested);
    const nowhere = { name: requested.name, topicId: requested.topicId ?? noTopicId, internal: false, partitions: [] };
    if (!this.#may(caller, 'describe', topic?.name ?? requested.name))
      return { ...nowhere, outcome: this.#denial(caller, 'describe', requested) };
    if (topic === undefined) return { ...nowhere, outcome: outcome(whyMissing(requested)) };
    return describeTopic(topic, { image: metadata.image(), nodeId, partitions });
  }

  #mayAutoCreate(): boolean {
    const { metadata, defaults } = this.#context;
    return brokerConfigValue(metadata.image(), defaults, clusterConfigDeclarations.autoCreateTopicsEnable);
  }

  async #ensureAll(caller: Caller, names: readonly string[]): Promise<ReadonlyMap<string, OnDemandOutcome>> {
    const wanted = new Set(names);
    const outcomes = await Promise.all(
      [...wanted].map(async (name) => [name, await this.#createOnDemand(caller, name)] as const),
    );
    return new Map(outcomes);
  }

  #createOnDemand(caller: Caller, name: string): Promise<OnDemandOutcome> {
    // The result of a shared command must not depend on the rights of the caller who began it.
    if (!this.#mayCreate(caller, name))
      return Promise.resolve({ ...this.#denial(caller, 'create', topicNamed(name)), isNew: false });
    const underWay = this.#creating.get(name);
    if (underWay !== undefined) return underWay;
    const topic = { name, partitions: -1, replicationFactor: -1, assignments: [], configs: new Map<string, string>() };
    const creating = this.create(caller, { topics: [topic], validateOnly: false, timeoutMs: autoCreateWaitMsMax })
      .then(([created]) => onDemandOutcome(created))
      .finally(() => this.#creating.delete(name));
    this.#creating.set(name, creating);
    return creating;
  }

  async #whenReady(created: CreatedTopic, timeoutMs: number): Promise<CreatedTopic> {
    if (created.outcome.code !== ErrorCode.NONE || timeoutMs <= 0) return created;
    const ready = await this.#context.readiness.whenReady(created.topicId, Math.min(timeoutMs, adminWaitMsMax));
    return ready ? created : { ...created, outcome: outcome(ErrorCode.REQUEST_TIMED_OUT) };
  }

  async #whenOpen(name: string, timeoutMs: number): Promise<void> {
    const topicId = this.#context.metadata.image().topicIds.get(name);
    if (topicId !== undefined) await this.#context.readiness.whenReady(topicId, Math.min(timeoutMs, adminWaitMsMax));
  }

  #mayCreate(caller: Caller, name: string): boolean {
    const { admission } = this.#context;
    return admission.permits(caller, 'create', clusterResource) || this.#may(caller, 'create', name);
  }

  #mayFindCoordinators(caller: Caller, topic: string | undefined): boolean {
    const { authorizer } = this.#context.admission;
    if (topic === transactionTopicName) return authorizer.permitsAny(caller, 'describe', 'transactionalId');
    if (topic !== offsetsTopicName) return false;
    return (
      authorizer.permitsAny(caller, 'describe', 'group') || authorizer.permits(caller, 'describe', clusterResource)
    );
  }

  #maySee(caller: Caller, name: string): boolean {
    return this.#context.admission.permits(caller, 'describe', { kind: 'topic', name });
  }

  #denial(caller: Caller, operation: Operation, topic: TopicReference): ProtocolOutcome {
    return topicDenial(this.#context.admission, caller, operation, topic);
  }

  #may(caller: Caller, operation: Operation, name: string | undefined): boolean {
    return name === undefined || this.#context.admission.authorize(caller, operation, { kind: 'topic', name });
  }
}

/**
 * The topics in parts for one command each. References to the same topic are in the same part, because such a topic is
 * refused.
 */
function partsOf(
  topics: readonly TopicReference[],
  keyOf: (topic: TopicReference) => string,
): readonly (readonly TopicReference[])[] {
  if (topics.length <= topicsDeletedPerCommandMax) return [topics];
  const byKey = Map.groupBy(topics, keyOf);
  const parts: TopicReference[][] = [[]];
  for (const same of byKey.values()) {
    if ((parts.at(-1)?.length ?? 0) >= topicsDeletedPerCommandMax) parts.push([]);
    parts.at(-1)?.push(...same);
  }
  return parts;
}

/** An invalid topic name has its own error, even if the topic would not be created. */
function whyMissing(requested: TopicReference): ErrorCode {
  const isImpossible = requested.name !== undefined && topicNameProblem(requested.name) !== undefined;
  return isImpossible ? ErrorCode.INVALID_TOPIC_EXCEPTION : unknownTopic(requested);
}

/** If another request created the topic first, the result is success, because the topic exists. */
function onDemandOutcome(created: CreatedTopic | undefined): OnDemandOutcome {
  if (created === undefined) return { ...outcome(ErrorCode.LEADER_NOT_AVAILABLE), isNew: false };
  const { code } = created.outcome;
  if (code === ErrorCode.TOPIC_ALREADY_EXISTS) return { ...success, isNew: false };
  if (code !== ErrorCode.REQUEST_TIMED_OUT) return { ...created.outcome, isNew: code === ErrorCode.NONE };
  return { ...outcome(ErrorCode.LEADER_NOT_AVAILABLE), isNew: created.topicId !== noTopicId };
}
