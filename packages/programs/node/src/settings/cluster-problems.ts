/** Contradictions in the settings of a node that belongs to a cluster. */

import { settingValue } from '@ottla/base';
import { brokerSettings } from '@ottla/broker';
import { isWildcard, peerHost } from './client-listeners.ts';
import { joinProblems, joinTargets } from './joining.ts';
import { type NodeSettings, nodeSettings } from './node-settings.ts';

/** Returns one sentence for each problem. */
export function clusterProblems(settings: NodeSettings): readonly string[] {
  // A node with `join` gets its ids from the cluster, and finds out its address.
  if (joinTargets(settings).length > 0) return [...joinProblems(settings), ...hostProblems(settings)];
  return [
    ...joinProblems(settings),
    ...roleProblems(settings),
    ...standbyProblems(settings),
    ...hostProblems(settings),
    ...identityProblems(settings),
    ...addressProblems(settings),
    ...listenerProblems(settings),
  ];
}

/** A node that is only a broker gets the metadata from other nodes, which it must know. */
function roleProblems({ roles, initialVoters, nodeId, clusterId }: NodeSettings): readonly string[] {
  if (roles.includes('metadata')) return [];
  const problems: string[] = [];
  if (initialVoters.size === 0)
    problems.push(
      'roles is set to "broker", so this node needs others that have the role metadata: name them in metadata.nodes, for example --metadata-nodes 1@host:9094, or use --join HOST.',
    );
  if (nodeId !== undefined && initialVoters.has(nodeId))
    problems.push(
      `roles is set to "broker", but metadata.nodes has node ${nodeId} as an initial voter: add metadata to its roles, or name only the other nodes.`,
    );
  if (initialVoters.size === 1 && (nodeId === undefined || clusterId === undefined))
    problems.push(
      'roles is set to "broker", so this node joins a cluster: set node.id to an unused id, and cluster.id to the id of that cluster.',
    );
  return problems;
}

function standbyProblems({ roles, initialVoters, nodeId, clusterId, resolved }: NodeSettings): readonly string[] {
  if (!settingValue(resolved, nodeSettings.metadataStandby)) return [];
  if (!roles.includes('metadata'))
    return ['metadata.standby is true, but a node that is only a broker never votes: add metadata to its roles.'];
  if (nodeId !== undefined && clusterId !== undefined && initialVoters.size > 0 && !initialVoters.has(nodeId))
    return [];
  return [
    'metadata.standby is true, so this node joins a running cluster: set node.id and cluster.id, and name only other nodes in metadata.nodes.',
  ];
}

/** INV-HOST-3: a host has at most one voter. Neither an operator nor the replacement of a lost voter can give a vote to a mere broker. */
function hostProblems({ roles, nodeId, resolved }: NodeSettings): readonly string[] {
  const { hostId = nodeId } = brokerSettings(resolved);
  if (hostId === nodeId || !roles.includes('metadata')) return [];
  return [
    `broker.host.id is ${hostId}, and only the first node of a host may vote, because one failure would take several votes: start this node with --roles broker.`,
  ];
}

function identityProblems({ initialVoters, clusterId, nodeId }: NodeSettings): readonly string[] {
  const problems: string[] = [];
  if (initialVoters.size > 1 && clusterId === undefined)
    problems.push(
      'metadata.nodes names several nodes, which need a common cluster id: set the same cluster.id on all of them, for example --cluster-id my-cluster.',
    );
  if (initialVoters.size > 1 && nodeId === undefined)
    problems.push(
      'metadata.nodes names several nodes, so this node needs its id: set node.id, for example --node-id 1.',
    );
  return problems;
}

/** The other nodes need the address of this node before it listens. */
function addressProblems(settings: NodeSettings): readonly string[] {
  const { initialVoters, nodeId, peerPort } = settings;
  if (initialVoters.size === 0 || nodeId === undefined) return [];
  const own = initialVoters.get(nodeId);
  if (own !== undefined)
    return peerPort > 0
      ? []
      : [
          `peer.port is 0, but metadata.nodes says that node ${nodeId} is at ${own}: set the port of its peer listener with --peer-port ${own.split(':').at(-1)}.`,
        ];
  const problems: string[] = [];
  if (peerPort === 0)
    problems.push(`peer.port is 0, but node ${nodeId} joins a cluster, whose nodes need the port: set one.`);
  const host = peerHost(settings);
  if (isWildcard(host))
    problems.push(
      `host is ${host}, but node ${nodeId} joins a cluster, whose nodes need its address: set advertised.host.`,
    );
  return problems;
}

/** Clients of other nodes get the address of a listener, so one that listens on all interfaces needs another address. */
function listenerProblems({ initialVoters, listeners }: NodeSettings): readonly string[] {
  if (initialVoters.size < 2) return [];
  return [...listeners.kafka, ...listeners.grpc]
    .filter(({ name, host, advertised }) => name !== undefined && isWildcard(host) && advertised.host === undefined)
    .map(
      ({ name, host }) =>
        `the listener ${name?.name} listens on ${host}, and clients that connect to other nodes need its address: set advertised.listeners (or grpc.advertised.listeners), or advertised.host.`,
    );
}
