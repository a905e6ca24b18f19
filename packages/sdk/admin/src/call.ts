import type { Connection } from '@ottla/client-core';
import { clusterService } from '@ottla/rpc';
import type { ClusterDescription } from './types.ts';

/** How the parts of the admin client send a call. */
export type Call = Connection['callAny'];

/** Calls this broker, or any node if its address is not known. */
export function callOfBroker(connection: Connection, { nodes }: ClusterDescription, brokerId: string): Call {
  const node = nodes.find(({ id, host }) => String(id) === brokerId && host !== '');
  if (node === undefined) return connection.callAny.bind(connection);
  return (method, request, about) => connection.callAt({ ...node, nodeId: node.id }, method, request, about);
}

/** The nodes that can be called, as any one of them knows them. */
export async function describeCluster(connection: Connection): Promise<ClusterDescription> {
  const response = await connection.callAny(clusterService.describeCluster, {}, 'describe the cluster');
  const nodes = response.nodes.map(({ id, host, port, rack }) => ({ id, host, port, rack: rack || undefined }));
  const { clusterId, controllerId, version, originClusterId, inDrill } = response;
  return {
    clusterId,
    controllerId,
    nodes,
    version,
    ...(originClusterId !== undefined && { originClusterId }),
    ...(inDrill === true && { inDrill }),
  };
}
