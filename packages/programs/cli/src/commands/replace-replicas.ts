/** After the removal of nodes from the quorum: their replicas are copied to other nodes, or the operator learns how. */

import type { ClusterHealth, MemberChange, NodeReplicas, Replacement } from '@ottla/admin';
import { counted, messageOf, nodesText } from '@ottla/base';
import { notice } from '../output/print.ts';
import { withAdmin } from './client-options.ts';
import { type MoveFlags, withProgress } from './moves.ts';
import { queryServers, serversBut } from './query-servers.ts';

export interface ReplaceFlags extends MoveFlags {
  /** Whether the replicas of a replaced node are copied. Default: true. */
  readonly copy?: boolean;
}

/**
 * A removed node never serves its replicas again, but the metadata contains them until others replace them. If new nodes were
 * added in the same change, the replicas are copied. Otherwise there may be no node for them.
 */
export async function replaceReplicas(given: ReplaceFlags, { add, remove }: Required<MemberChange>): Promise<void> {
  const copies = add.length > 0 && given.copy !== false;
  if (remove.length === 0 || (!copies && given.json === true)) return;
  const { server, health, result } = await queryServers(given, (admin) =>
    Promise.all([admin.describeCluster(), admin.moves.replicasOn(remove)]),
  );
  const [cluster, held] = result;
  // A removed node that still runs responds with old metadata.
  const flags = { ...given, bootstrapServer: [...new Set([server, ...serversBut(remove, cluster)])].join(',') };
  if (copies) await copyFrom(flags, byHost(held, health, remove), { added: add.map(({ id }) => id), removed: remove });
  else
    for (const { nodeId, partitions } of held)
      notice(
        `${counted(partitions, 'partition')} had a replica on node ${nodeId}; "ottla cluster decommission ${nodeId} --execute" copies them to other nodes`,
      );
}

/** `ottla cluster unregister` covers a whole host, so a removed one is named once, by its first node. */
function byHost(
  held: readonly NodeReplicas[],
  { brokers }: ClusterHealth,
  removed: readonly number[],
): readonly NodeReplicas[] {
  const counts = new Map<number, number>();
  for (const { nodeId, partitions } of held) {
    const hostId = brokers.find(({ id }) => id === nodeId)?.hostId;
    const named = removed.find((id) => id === hostId) ?? nodeId;
    counts.set(named, (counts.get(named) ?? 0) + partitions);
  }
  return [...counts].map(([nodeId, partitions]) => ({ nodeId, partitions }));
}

async function copyFrom(flags: ReplaceFlags, held: readonly NodeReplicas[], replacement: Replacement): Promise<void> {
  try {
    await withAdmin(flags, (admin) => withProgress(flags, (options) => admin.moves.replace(replacement, options)));
  } catch (error) {
    if (held.length === 0) throw error;
    const nodes = nodesText(held.map(({ nodeId }) => nodeId));
    throw new Error(
      `the members are changed, but not all replicas of ${nodes} are replaced; the same command continues: ${messageOf(error)}`,
      { cause: error },
    );
  }
  if (flags.json === true) return;
  for (const { nodeId, partitions } of held)
    notice(
      `${counted(partitions, 'partition')} of node ${nodeId} have all replicas again; "ottla cluster unregister ${nodeId}" removes it from the list of brokers`,
    );
}
