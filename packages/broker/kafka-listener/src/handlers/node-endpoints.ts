import type { CurrentLeader } from '@ottla/partitions';
import type { KafkaCall } from './handler.ts';

export interface NodeAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/**
 * The active nodes with their Kafka addresses. This node's own address is the advertised one. If none is configured, it
 * is the address that the client has connected to, because the client can certainly reach that one.
 */
export function kafkaNodes(
  call: KafkaCall,
  options?: { readonly includeFenced: boolean },
): (NodeAddress & { readonly fenced: boolean })[] {
  const { services, nodeId, advertised, through } = call.listener;
  return services.cluster.describe('kafka', { ...options, through }).nodes.flatMap((node) => {
    const own = node.id === nodeId;
    const host = (own ? (advertised.host ?? call.local.host) : node.host) ?? undefined;
    const port = (own ? (advertised.port ?? call.local.port) : node.port) ?? undefined;
    if (host === undefined || port === undefined) return [];
    return [{ nodeId: node.id, host, port, rack: node.rack ?? null, fenced: node.fenced }];
  });
}

/** The active nodes that lack the listener of this client, so that it cannot reach them. */
export function unreachableNodes(call: KafkaCall): ReadonlySet<number> {
  const { services, nodeId, through } = call.listener;
  if (through === undefined) return nobody;
  const { nodes } = services.cluster.describe('kafka', { through });
  return new Set(nodes.filter(({ id, port }) => port === undefined && id !== nodeId).map(({ id }) => id));
}

const nobody: ReadonlySet<number> = new Set();

/** The addresses of the leaders in a response, so that clients need no further request for them. */
export function nodeEndpoints(call: KafkaCall, leaders: readonly (CurrentLeader | undefined)[]): NodeAddress[] {
  const wanted = new Set<number>();
  for (const leader of leaders) if (leader !== undefined && leader.leaderId >= 0) wanted.add(leader.leaderId);
  if (wanted.size === 0) return [];
  return kafkaNodes(call)
    .filter((node) => wanted.has(node.nodeId))
    .map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack }));
}
