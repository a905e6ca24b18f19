import { ErrorCode } from '@ottla/base';
import { type PartitionState, replicationUpgrade, topicByName } from '@ottla/metadata-core';
import { autoCreateWaitMsMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';

/** The size of an internal topic. It applies when the topic is created. */
export interface InternalTopicSettings {
  readonly partitions: number;
  /** -1: as for other topics. */
  readonly replicationFactor: number;
}

type InternalTopicContext = ServiceContext<'metadata' | 'readiness' | 'defaults' | 'logger'>;

/**
 * A topic that the broker itself creates when it is first needed. It is compacted. If it was created with one replica, it
 * gets more when the cluster has enough brokers.
 */
export class InternalTopic {
  readonly #name: string;
  readonly #settings: InternalTopicSettings;
  readonly #context: InternalTopicContext;
  #creating: Promise<string | undefined> | undefined;
  #isUpgrading = false;
  #loggedRefusal: string | undefined;

  constructor(name: string, settings: InternalTopicSettings, context: InternalTopicContext) {
    this.#name = name;
    this.#settings = settings;
    this.#context = context;
    // One broker follows the changes, so that the topic also gets its replicas while no client uses it.
    context.metadata.subscribe(() => {
      if (this.partitions[0]?.leader === context.defaults.brokerId) void Promise.resolve().then(() => this.#upgrade());
    });
  }

  /** The partitions in the metadata; empty if the topic does not exist. */
  get partitions(): readonly PartitionState[] {
    return topicByName(this.#context.metadata.image(), this.#name)?.partitions ?? [];
  }

  /** Creates the topic if it is missing. Resolves with the reason if it cannot be created. */
  async ensure(): Promise<string | undefined> {
    if (this.partitions.length > 0) {
      void this.#upgrade();
      return undefined;
    }
    this.#creating ??= this.#create().finally(() => {
      this.#creating = undefined;
    });
    return this.#creating;
  }

  /**
   * One step towards the topic's full replication factor. Later metadata changes and calls of `ensure` continue, or retry a failed step.
   */
  async #upgrade(): Promise<void> {
    if (this.#isUpgrading) return;
    const { metadata, defaults } = this.#context;
    const command = replicationUpgrade(
      metadata.image(),
      this.#name,
      { node: defaults },
      this.#settings.replicationFactor,
    );
    if (command === undefined) return;
    this.#isUpgrading = true;
    await submit(metadata, command);
    this.#isUpgrading = false;
  }

  async #create(): Promise<string | undefined> {
    const { metadata, readiness } = this.#context;
    const topic = {
      name: this.#name,
      ...this.#settings,
      assignments: [],
      configs: new Map([
        ['cleanup.policy', 'compact'],
        ['compression.type', 'producer'],
        ['segment.bytes', '104857600'],
      ]),
    };
    const result = await submit(metadata, { kind: 'createTopics', topics: [topic], validateOnly: false });
    const created = result.ok ? result.reply.topics[0] : undefined;
    const outcome = created?.outcome ?? (result.ok ? undefined : result.outcome);
    if (outcome === undefined || created === undefined) return outcome?.message;
    if (outcome.code === ErrorCode.TOPIC_ALREADY_EXISTS) return undefined;
    if (outcome.code === ErrorCode.INVALID_REPLICATION_FACTOR) this.#logRefusal(outcome.message);
    if (outcome.code !== ErrorCode.NONE) return outcome.message;
    await readiness.whenReady(created.topicId, autoCreateWaitMsMax);
    return undefined;
  }

  /** Clients only see that their coordinator is not available, and retry. So the operator learns the reason here, once. */
  #logRefusal(reason: string): void {
    if (reason !== this.#loggedRefusal)
      this.#context.logger.warn('topic.internal.refused', { topic: this.#name, reason });
    this.#loggedRefusal = reason;
  }
}
