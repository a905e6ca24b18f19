import type { BrokerId, Clock } from '@ottla/base';
import type { MetadataAccess, NodeDefaults } from '@ottla/metadata-core';
import type { PartitionTable } from '@ottla/partitions';
import type { BrokerServices } from './broker-services.ts';
import type { PeerCallServer } from './peers/peer-call-server.ts';
import type { PeerCalls } from './peers/peer-calls.ts';

/** The parts of a broker that mirroring uses. */
export interface MirroringParts {
  readonly clock: Clock;
  readonly nodeId: BrokerId;
  readonly metadata: MetadataAccess;
  readonly defaults: NodeDefaults;
  readonly partitions: PartitionTable;
  readonly services: BrokerServices;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
}
