import type { Connection } from '@ottla/client-core';
import type { ClusterDescription } from './types.ts';

/** How the parts of the admin client send a call. */
export type Call = Connection['callAny'];

/** Calls this broker, or any node if its address is not known. */
export function callOfBroker(connection: Connection, { nodes }: ClusterDescription, brokerId: string): Call {
  const node = nodes.find(({ id, host }) => String(id) === brokerId && host !== '');
  if (node === undefined) return connection.callAny.bind(connection);
  return (method, request, about) => connection.callAt({ ...node, nodeId: node.id }, method, request, about);
}
