/**
 * Lets a replica ask its partition's leader to sync its log to disk, and serves that request on the leader. A damaged replica asks before
 * it discards its own files, which might otherwise be the only durable copy of some records (INV-REPAIR-3).
 */
import type { PartitionIndex, TopicId } from '@ottla/base';
import type { PartitionState } from '@ottla/metadata-core';
import type { PartitionTable } from '@ottla/partitions';
import { peerDisksService } from '@ottla/rpc';
import type { PeerCallServer } from './peer-call-server.ts';
import type { PeerCalls } from './peer-calls.ts';

export class LeaderSyncs {
  readonly #peers: PeerCalls;

  constructor(peers: PeerCalls, server: PeerCallServer, partitions: PartitionTable) {
    this.#peers = peers;
    server.handle(peerDisksService.syncLog, async ({ topicId, partition: index, leaderEpoch }) => {
      const partition = partitions.get(topicId as TopicId, index);
      if (partition?.isLeader !== true || partition.leaderEpoch !== leaderEpoch) return { isSynced: false };
      return {
        isSynced: await partition.log.sync().then(
          () => true,
          () => false,
        ),
      };
    });
  }

  /** False if the leader has not confirmed the sync. */
  async request(
    topicId: TopicId,
    partition: PartitionIndex,
    { leader, leaderEpoch }: PartitionState,
  ): Promise<boolean> {
    const response = await this.#peers.call(leader, peerDisksService.syncLog, { topicId, partition, leaderEpoch });
    return response?.isSynced === true;
  }
}
