/** Derives the rules for a partition's elections from the configs of its topic, the brokers' settings and the feature level. */

import type { BrokerId, NumberSetting } from '@ottla/base';
import { parseSetting } from '@ottla/base';
import { clusterConfigDeclarations } from '../configs/broker-configs.ts';
import { brokerConfigValue, type NodeDefaults, topicConfigValue } from '../configs/effective-config.ts';
import { registeredSettings } from '../configs/election-settings.ts';
import { topicConfigDeclarations } from '../configs/topic-configs.ts';
import { hasCapability } from '../features/levels.ts';
import { configOf, type MetadataImage } from '../image.ts';
import type { PlanContext } from '../plan-context.ts';
import { isActive, noBroker } from '../state/broker.ts';
import { hostCountOf } from '../state/broker-hosts.ts';
import { ConfigResourceType } from '../state/config-resource.ts';
import type { PartitionState } from '../state/partition.ts';
import type { PartitionRules } from './next-state.ts';

const { flushPolicy, minInsyncReplicas, uncleanLeaderElectionEnable } = topicConfigDeclarations;

/** The parts of the context that elections use. */
export interface ElectionContext extends Pick<PlanContext, 'node' | 'isSilent'> {
  /** Brokers that leave the ISRs of partitions with enough other members. */
  readonly leaving?: readonly BrokerId[] | undefined;
}

/** The rules for the partitions of one image. Successive partitions of one topic share them. */
export class ElectionRules {
  readonly #image: MetadataImage;
  readonly #context: ElectionContext;
  #last: { readonly topic: string; readonly rules: PartitionRules } | undefined;
  #minOfBrokers: number | undefined;

  constructor(image: MetadataImage, context: ElectionContext) {
    this.#image = image;
    this.#context = context;
  }

  readonly isActive = (id: BrokerId): boolean => isActive(this.#image.brokers.get(id));

  readonly isSilent = (id: BrokerId): boolean => this.#context.isSilent?.(id) === true;

  readonly hostCountOf = (ids: readonly BrokerId[]): number => hostCountOf(this.#image, ids);

  /** Whether producers would wait for this member of the ISR, although its broker is active. */
  readonly holdsUp = (id: BrokerId, { leader }: PartitionState): boolean =>
    this.#context.leaving?.includes(id) === true || (id === leader && this.isSilent(id));

  /** The brokers that are active and not silent. */
  brokersInService(): Set<BrokerId> {
    return new Set([...this.#image.brokers.keys()].filter((id) => this.isActive(id) && !this.isSilent(id)));
  }

  of(topic: string): PartitionRules {
    if (this.#last?.topic !== topic) {
      const { isActive: active, isSilent } = this;
      const awaitsHandOvers = hasCapability(this.#image, 'handOvers');
      const comparesLogs = hasCapability(this.#image, 'logComparisons');
      this.#last = {
        topic,
        rules: {
          isActive: active,
          isSilent,
          hostCountOf: this.hostCountOf,
          minInsyncReplicas: this.#minOf(topic),
          awaitsHandOvers,
          comparesLogs,
          brokers: this.#image.brokers,
          allowsUnclean: () => this.allowsUnclean(topic),
          needsConfirmation: (id) => comparesLogs && this.losesRecords(topic, id),
        },
      };
    }
    return this.#last.rules;
  }

  /** Whether a crash of this broker can lose acknowledged records of the topic, because they are not synced. */
  losesRecords(topic: string, brokerId: BrokerId, ownPolicy?: string): boolean {
    const texts = new Map(this.#settingsOf(brokerId).texts);
    if (ownPolicy !== undefined) texts.set('log.flush.policy', ownPolicy);
    return topicConfigValue(this.#image, topic, { brokerId, texts }, flushPolicy) === 'os';
  }

  /** Whether the operator prefers availability to durability for this topic. Without a value of the topic, all brokers must agree. */
  allowsUnclean(topic: string): boolean {
    const allows = (id: BrokerId): boolean =>
      topicConfigValue(this.#image, topic, this.#settingsOf(id), uncleanLeaderElectionEnable);
    return [...this.#image.brokers.keys()].every(allows);
  }

  /** A broker's settings. Before the `logComparisons` feature level it may register none, so those of this node are assumed. */
  #settingsOf(brokerId: BrokerId): NodeDefaults {
    const own = registeredSettings(this.#image, brokerId);
    if (hasCapability(this.#image, 'logComparisons')) return own;
    return { brokerId, texts: new Map([...this.#context.node.texts, ...own.texts]) };
  }

  /**
   * The lowest value of `min.insync.replicas` that the leader of a partition may use. It is never guessed: with too high a value, a
   * replica would be an eligible leader although records were committed without it.
   */
  #minOf(topic: string): number {
    const image = this.#image;
    if (!hasCapability(image, 'replication')) return 1;
    const text = configOf(image, { type: ConfigResourceType.topic, name: topic }).get(minInsyncReplicas.name);
    const own = text === undefined ? undefined : parseSetting(minInsyncReplicas, text);
    if (own?.ok === true) return own.value;
    this.#minOfBrokers ??= Math.min(...valuesOfBrokers(image, minInsyncReplicas));
    return this.#minOfBrokers;
  }
}

/** How long a comparison of logs waits for absent replicas. */
export function comparisonWaitMs(image: MetadataImage): number {
  return Math.max(...valuesOfBrokers(image, clusterConfigDeclarations.uncleanRecoveryTimeoutMs));
}

/** Never empty. Without brokers, it has the value that one without settings would get. */
function valuesOfBrokers(image: MetadataImage, declaration: NumberSetting): readonly number[] {
  const ids = image.brokers.size === 0 ? [noBroker] : [...image.brokers.keys()];
  return ids.map((id) => brokerConfigValue(image, registeredSettings(image, id), declaration));
}
