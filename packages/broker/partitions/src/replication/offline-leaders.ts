import { type BrokerEpoch, describeError, ErrorCode } from '@ottla/base';
import { type ChangePartition, isActive, partitionOf } from '@ottla/metadata-core';
import type { OfflinePartition } from '../partition/partition-table.ts';
import type { ReplicationParts } from './replication-types.ts';

export type OfflineLeadersOptions = ReplicationParts<'nodeId' | 'metadata' | 'partitions' | 'logger'>;

/**
 * The partitions that this broker leads according to the metadata, but cannot serve because their logs could not be opened. Each is handed
 * over to another member of the ISR.
 */
export class OfflineLeaders {
  readonly #options: OfflineLeadersOptions;
  readonly #inFlight = new Set<OfflinePartition>();

  constructor(options: OfflineLeadersOptions) {
    this.#options = options;
  }

  /** Hands over what can be handed over now. Call it periodically. */
  handOver(): void {
    for (const offline of this.#options.partitions.offline) {
      const command = this.#inFlight.has(offline) ? undefined : this.#commandFor(offline);
      if (command !== undefined) void this.#submit(offline, command);
    }
  }

  /** The command that removes this broker from the ISR; undefined if it does not lead, or if no other member of the ISR is active. */
  #commandFor({ topicId, index }: OfflinePartition): ChangePartition | undefined {
    const { metadata, nodeId } = this.#options;
    const image = metadata.image();
    const state = partitionOf(image, topicId, index);
    const brokerEpoch = image.brokers.get(nodeId)?.epoch;
    if (state?.leader !== nodeId || brokerEpoch === undefined) return undefined;
    const others = state.isr.filter((id) => id !== nodeId);
    if (!others.some((id) => isActive(image.brokers.get(id)))) return undefined;
    return {
      kind: 'changePartition',
      topicId,
      partition: index,
      brokerId: nodeId,
      brokerEpoch,
      leaderEpoch: state.leaderEpoch,
      partitionEpoch: state.partitionEpoch,
      isr: others.map((brokerId) => ({ brokerId, brokerEpoch: -1 as BrokerEpoch })),
      recovering: state.recovering,
    };
  }

  async #submit(offline: OfflinePartition, command: ChangePartition): Promise<void> {
    const { metadata, logger } = this.#options;
    this.#inFlight.add(offline);
    const result = await metadata.submit(command);
    this.#inFlight.delete(offline);
    const { code } = result.kind === 'committed' ? result.reply.outcome : result.outcome;
    const { topicId, partition } = command;
    if (code === ErrorCode.NEW_LEADER_ELECTED)
      logger.warn('partition.handed_over', { topicId, partition, reason: 'the log could not be opened' });
    else logger.debug('partition.not_handed_over', { topicId, partition, reason: describeError(code).name });
  }
}
