import type { BrokerId, PartitionIndex, TopicId } from '@ottla/base';
import type { LogManager } from '@ottla/log';
import type { MissingLogs, PartitionChange, PartitionState } from '@ottla/metadata-core';

/**
 * The partitions whose logs are missing, incomplete or unreadable at startup, although this broker was in the ISR or an eligible leader.
 * With an empty log it could be elected, and the other replicas would truncate their records. So the broker reports these partitions when
 * it registers, and creates their logs only afterwards.
 */
export class MissingReplicas {
  readonly #partitions = new Map<TopicId, Map<PartitionIndex, string>>();

  /** Finds them in the first image of the metadata. */
  find(changes: readonly PartitionChange[], nodeId: BrokerId, logs: Pick<LogManager, 'get'>): void {
    for (const { topicId, topicName, index, after } of changes) {
      if (after === undefined || !wasComplete(after, nodeId)) continue;
      const log = logs.get(topicId, index);
      if (log !== undefined && log.damage?.mayLackRecords !== true) continue;
      this.#partitions.getOrInsertComputed(topicId, () => new Map()).set(index, topicName);
    }
  }

  has(topicId: TopicId, index: PartitionIndex): boolean {
    return this.#partitions.get(topicId)?.has(index) === true;
  }

  /** The partitions to report in the registration; undefined if no log is missing. */
  get report(): readonly MissingLogs[] | undefined {
    if (this.#partitions.size === 0) return undefined;
    return Array.from(this.#partitions, ([topicId, partitions]) => ({ topicId, partitions: [...partitions.keys()] }));
  }

  /** Returns the partitions and forgets them, because the cluster knows that their replicas are empty. */
  take(): readonly { readonly topicId: TopicId; readonly topicName: string; readonly index: PartitionIndex }[] {
    const taken = [...this.#partitions].flatMap(([topicId, partitions]) =>
      Array.from(partitions, ([index, topicName]) => ({ topicId, topicName, index })),
    );
    this.#partitions.clear();
    return taken;
  }
}

/**
 * The partitions, by the name of their topic, whose only replica is on this broker and has no files at its start. They begin without
 * records. That is a loss unless the previous process ended before it created them, which the broker cannot tell.
 */
export function missingOnlyReplicas(
  changes: readonly PartitionChange[],
  nodeId: BrokerId,
  logs: Pick<LogManager, 'get' | 'offline'>,
): ReadonlyMap<string, readonly PartitionIndex[]> {
  const missing = new Map<string, PartitionIndex[]>();
  for (const { topicId, topicName, index, after } of changes) {
    if (after?.replicas.length !== 1 || after.replicas[0] !== nodeId) continue;
    if (logs.get(topicId, index) !== undefined) continue;
    if (logs.offline.some((log) => log.topicId === topicId && log.partition === index)) continue;
    missing.getOrInsert(topicName, []).push(index);
  }
  return missing;
}

/**
 * Whether the cluster counts on this replica to have all committed records. A sole replica cannot make others truncate, so it is exempt.
 */
function wasComplete({ replicas, isr, eligibleLeaders }: PartitionState, nodeId: BrokerId): boolean {
  return replicas.length > 1 && (isr.includes(nodeId) || eligibleLeaders.includes(nodeId));
}
