/** Warnings about settings that are valid but may be a mistake. */
import type { Logger } from '@ottla/base';
import { peerEndpointOf } from '@ottla/raft-node';
import { namesPeers } from '../settings/joining.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { openPorts } from '../settings/security.ts';
import type { NodeIdentity } from './identity/identity.ts';

export function logClusterWarnings(
  logger: Logger,
  settings: NodeSettings,
  { nodeId, clusterId, initialised, peers }: Pick<NodeIdentity, 'nodeId' | 'clusterId' | 'initialised' | 'peers'>,
): void {
  const { initialVoters, peerPort, warnings = [] } = settings;
  for (const message of warnings) logger.warn('settings.of_kafka', { message });
  if (settings.clusterId !== undefined && settings.clusterId !== clusterId)
    logger.warn('cluster.id_as_number', {
      message: `cluster.id is ${settings.clusterId}, and the data directory belongs to cluster ${clusterId}, which is the same number; the node continues as a member of ${clusterId}; write cluster.id: "${clusterId}"`,
    });
  for (const message of singleNodeWarnings(settings, !initialised && peers === undefined))
    logger.warn('cluster.alone', { message });
  for (const message of loopbackWarnings(settings)) logger.warn('host.loopback', { message });
  if (initialVoters.size === 2)
    logger.warn('cluster.two_founders', {
      message:
        'a cluster with two initial voters has no metadata leader while one of them is down; three tolerate one failure',
    });
  const own = initialVoters.get(nodeId);
  if (own === undefined || peerEndpointOf(own)?.port === peerPort) return;
  logger.warn('cluster.other_port', {
    message: `metadata.nodes says that this node is at ${own}, but its peer port is ${peerPort}: this works only if that address is forwarded to this port`,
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

/** Debian and Ubuntu give the machine's own name the address 127.0.1.1, so `--host NAME` does not do what it does elsewhere. */
export function loopbackWarnings({ host, hostLoopback }: NodeSettings): readonly string[] {
  if (hostLoopback === undefined) return [];
  return [
    `local: ${host} is ${hostLoopback} on this machine (see /etc/hosts), so no other machine can connect; to accept them, start the node with --host 0.0.0.0 --advertised-host ${host}`,
  ];
}

/** A new node with an id or a cluster id, but without peers, may be meant to join a cluster. */
export function singleNodeWarnings(settings: NodeSettings, isNew: boolean): readonly string[] {
  if (namesPeers(settings) || !isNew || (settings.nodeId === undefined && settings.clusterId === undefined)) return [];
  return [
    'alone: this is a cluster of one node; to join another cluster, start the node with an empty data directory and --join HOST',
  ];
}
