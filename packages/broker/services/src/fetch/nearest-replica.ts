import type { BrokerId, Offset } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { type BrokerRegistration, isActive, type MetadataImage } from '@ottla/metadata-core';
import { endpointFor, type Partition } from '@ottla/partitions';

/**
 * The follower from which a client of this rack should read, as Kafka's `RackAwareReplicaSelector` selects it (KIP-392). Undefined: the
 * leader, because it is on the same rack, or because no follower there has the offset and the client's listener.
 */
export function nearestReplica(
  { state, replicas }: Partition,
  { brokers }: MetadataImage,
  reader: { readonly rack: string; readonly caller: Caller; readonly offset: Offset },
): BrokerId | undefined {
  if (replicas === undefined || brokers.get(state.leader)?.rack === reader.rack) return undefined;
  const onRack = replicas.holders(reader.offset).filter(({ follower }) => {
    const broker = brokers.get(follower);
    return isActive(broker) && broker.rack === reader.rack && isReachable(broker, reader.caller);
  });
  return onRack.sort((one, other) => other.endOffset - one.endOffset)[0]?.follower;
}

/** Whether the metadata response of this client contains an address of the broker. */
function isReachable({ endpoints }: BrokerRegistration, { listener, through }: Caller): boolean {
  if (listener === 'internal' || listener === 'http') return true;
  return endpointFor(endpoints, listener, through) !== undefined;
}
