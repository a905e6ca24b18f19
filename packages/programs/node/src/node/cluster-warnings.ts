/** Warnings about settings that are valid but may be a mistake. */
import type { Logger } from '@ottla/base';
import type { Membership } from '@ottla/raft-core';
import { peerPlaceOf } from '@ottla/raft-node';
import type { NodeSettings } from '../settings/node-settings.ts';
import { openPorts } from '../settings/security.ts';
import type { NodeIdentity } from './identity.ts';
import type { NodeAmongOthers } from './not-ready-text.ts';

export function logClusterWarnings(
  logger: Logger,
  settings: NodeSettings,
  { nodeId, clusterId, initialised }: Pick<NodeIdentity, 'nodeId' | 'clusterId' | 'initialised'>,
): void {
  const { initialVoters, peerPort, warnings = [] } = settings;
  for (const message of warnings) logger.warn('settings.of_kafka', { message });
  if (settings.clusterId !== undefined && settings.clusterId !== clusterId)
    logger.warn('cluster.id_as_number', {
      message: `cluster.id is ${settings.clusterId}, and the data directory belongs to cluster ${clusterId}, which is the same number; the node continues as a member of ${clusterId}; write cluster.id: "${clusterId}"`,
    });
  for (const message of singleNodeWarnings(settings, !initialised)) logger.warn('cluster.alone', { message });
  if (initialVoters.size === 2)
    logger.warn('cluster.two_founders', {
      message:
        'a cluster with two initial voters has no metadata leader while one of them is down; three tolerate one failure',
    });
  const own = initialVoters.get(nodeId);
  if (own === undefined || peerPlaceOf(own)?.port === peerPort) return;
  logger.warn('cluster.other_port', {
    message: `metadata.nodes says that this node is at ${own}, but its peer port is ${peerPort}: this works only if that address is forwarded to this port`,
  });
}

/** A node that lists only itself bootstraps without asking anybody, so after the loss of its disk it would start a second cluster (FAULT-27). */
export function logSoleInitialVoter(
  logger: Logger,
  { nodeId, initialVoters }: NodeAmongOthers,
  { voters, labels }: Membership,
): void {
  if (initialVoters.length !== 1 || initialVoters[0]?.id !== nodeId || voters.length < 2) return;
  const list = voters.map((id) => `${id}@${labels.get(id)}`).join();
  logger.warn('cluster.sole_initial_voter', {
    message: `metadata.nodes lists only this node, although the cluster has more voters; if this node lost its data directory, it would start a second cluster with the same id; set metadata.nodes=${list} on all voters, and restart them one at a time`,
  });
}

/** Ports that other machines can use without a login. */
export function securityWarnings(settings: NodeSettings): readonly string[] {
  const open = openPorts(settings);
  if (open.length === 0) return [];
  return [
    `open: these ports listen beyond this machine and need no login: ${open.join(', ')}; \`ottla security init DIR\` writes settings with TLS and logins`,
  ];
}

/** A new node with an id or a cluster id, but without `metadata.nodes`, may be meant to join a cluster. */
export function singleNodeWarnings(
  { initialVoters, nodeId, clusterId }: NodeSettings,
  isNew: boolean,
): readonly string[] {
  if (initialVoters.size > 0 || !isNew || (nodeId === undefined && clusterId === undefined)) return [];
  return [
    'alone: this is a cluster of one node, which no other node can join; to form or join a cluster, start the node with an empty data directory and --metadata-nodes',
  ];
}
