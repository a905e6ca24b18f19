import type { BrokerServices } from './broker-services.ts';
import type { PeerCallServer } from './peers/peer-call-server.ts';
import type { PeerCalls } from './peers/peer-calls.ts';
import type { ServiceContext } from './service-context.ts';

export interface MirroringParts extends ServiceContext<'clock' | 'nodeId' | 'metadata' | 'defaults' | 'partitions'> {
  readonly services: BrokerServices;
  readonly peers: Pick<PeerCalls, 'call'>;
  readonly server: Pick<PeerCallServer, 'handle'>;
}
