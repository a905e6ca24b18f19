/** The configs of topics that decide which replicas can lead. */

import type { BrokerId } from '@ottla/base';
import { parseSetting } from '@ottla/base';
import { topicConfigValue } from '../configs/effective-config.ts';
import { topicConfigDeclarations } from '../configs/topic-configs.ts';
import { hasCapability } from '../features/levels.ts';
import { configOf, type MetadataImage } from '../image.ts';
import type { PlanContext } from '../plan-context.ts';
import { isActive } from '../state/broker.ts';
import { hostCountOf } from '../state/broker-hosts.ts';
import { allBrokers, ConfigResourceType } from '../state/config-resource.ts';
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

  of(topic: string): PartitionRules {
    if (this.#last?.topic !== topic) {
      const { isActive: active, isSilent } = this;
      const awaitsHandOvers = hasCapability(this.#image, 'handOvers');
      this.#last = {
        topic,
        rules: {
          isActive: active,
          isSilent,
          hostCountOf: this.hostCountOf,
          minInsyncReplicas: this.#minOf(topic),
          awaitsHandOvers,
        },
      };
    }
    return this.#last.rules;
  }

  /** Whether a crash of this broker can lose acknowledged records of the topic, because they are not synced. */
  losesRecords(topic: string, brokerId: BrokerId): boolean {
    return topicConfigValue(this.#image, topic, { ...this.#context.node, brokerId }, flushPolicy) === 'os';
  }

  /** Whether the operator prefers availability to durability for this topic. */
  allowsUnclean(topic: string): boolean {
    return topicConfigValue(this.#image, topic, this.#context.node, uncleanLeaderElectionEnable);
  }

  /**
   * The lowest value of `min.insync.replicas` that the leader of a partition may use. The settings of nodes are unknown
   * here, so without a value in the metadata this is 1, and the partition has no eligible leaders.
   */
  #minOf(topic: string): number {
    if (!hasCapability(this.#image, 'replication')) return 1;
    const own = this.#minIn({ type: ConfigResourceType.topic, name: topic });
    if (own !== undefined) return own;
    this.#minOfBrokers ??= this.#lowestMinOfBrokers();
    return this.#minOfBrokers;
  }

  #lowestMinOfBrokers(): number {
    let lowest = this.#minIn(allBrokers) ?? 1;
    for (const id of this.#image.brokers.keys()) {
      const own = this.#minIn({ type: ConfigResourceType.broker, name: String(id) });
      if (own !== undefined && own < lowest) lowest = own;
    }
    return lowest;
  }

  #minIn(resource: Parameters<typeof configOf>[1]): number | undefined {
    const text = configOf(this.#image, resource).get(minInsyncReplicas.name);
    const parsed = text === undefined ? undefined : parseSetting(minInsyncReplicas, text);
    return parsed?.ok === true ? parsed.value : undefined;
  }
}
