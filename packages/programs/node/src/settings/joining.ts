/** What the settings of a node say about joining a cluster, and about being joined. Pure. */
import { type BooleanSetting, hostAndPort, type ListSetting, type NumberSetting, settingValue } from '@ottla/base';
import { isPeerAddress, peerAddressCharsMax } from '@ottla/raft-node';

export interface JoinSettingDeclarations {
  readonly join: ListSetting;
  readonly dataDirRequired: BooleanSetting;
  readonly bootstrapWaitMs: NumberSetting;
}

export const joinSettings: JoinSettingDeclarations = {
  join: {
    name: 'join',
    documentation:
      'One or more running nodes of the cluster to join, each as `host` or `host:peer-port`. The node gets its ids from that cluster, becomes a voter if the cluster needs one, and never creates a cluster of its own. Unless you set `host`, it listens on the address from which it reaches these nodes. All nodes can share one list: a node whose entry in `metadata.nodes` is also in this list remains an initial voter. If it is the only one, it creates the cluster unless another listed node is already a member.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  dataDirRequired: {
    name: 'data.dir.required',
    documentation:
      'Whether the node refuses to start with an empty data directory, for example because a volume is not mounted. To allow the first start, create a file named `new-node` in the directory. The node deletes that file.',
    kind: 'boolean',
    default: false,
    applies: 'restart',
  },
  bootstrapWaitMs: {
    name: 'bootstrap.wait.ms',
    documentation:
      'How long a node with an empty directory listens for former peers before it creates a single-node cluster. With -1, it listens for 2.5 seconds if `metadata.nodes` is set or other machines can join it, and otherwise starts immediately. With 0, a single node without `metadata.nodes` also restarts without listening.',
    kind: 'int',
    default: -1,
    min: -1,
    max: 600_000,
    boundReason: 'running peers call every second',
    applies: 'restart',
  },
};

const defaultPeerPort = 9094;

interface JoiningSettings {
  readonly resolved: Parameters<typeof settingValue>[0];
  readonly nodeId?: number | undefined;
  readonly hasStoredPeers?: boolean;
  readonly initialVoters: ReadonlyMap<number, string>;
}

/** The peer addresses through which the node joins. The pods of a StatefulSet share one list, and their initial voters must not wait for it. */
export function joinTargets(settings: JoiningSettings): readonly string[] {
  return ownIndexInJoin(settings) >= 0 ? [] : listedInJoin(settings);
}

/** For the only initial voter, the other addresses of a shared `join` list. These nodes have the cluster if it has lost its disk. */
export function laterMembers(settings: JoiningSettings): readonly string[] {
  if (settings.initialVoters.size !== 1 || joinTargets(settings).length > 0) return [];
  const ownIndex = ownIndexInJoin(settings);
  return listedInJoin(settings).filter((_, index) => index !== ownIndex);
}

/** -1 unless the node is an initial voter that `join` lists. Its id is enough, because the two lists may spell its address differently. */
function ownIndexInJoin(settings: JoiningSettings): number {
  const { nodeId, initialVoters, resolved } = settings;
  const address = nodeId === undefined ? undefined : initialVoters.get(nodeId);
  if (address === undefined) return -1;
  const byId = settingValue(resolved, joinSettings.join).findIndex((item) => item.startsWith(`${nodeId}@`));
  return byId >= 0 ? byId : listedInJoin(settings).indexOf(address);
}

/** The peer addresses in `join`, each with its port. */
function listedInJoin({ resolved }: JoiningSettings): readonly string[] {
  return settingValue(resolved, joinSettings.join).map((item) => {
    // People copy items from `metadata.nodes`.
    const address = item.replace(/^\d+@/, '');
    const hasPort = /^(\[.*\]|[^:]*):[^:]*$/.test(address);
    return hasPort ? address : hostAndPort(address.replace(/^\[(.*)\]$/, '$1'), defaultPeerPort);
  });
}

/** Whether the settings or the data directory name nodes of a cluster. */
export function namesPeers(settings: JoiningSettings): boolean {
  return settings.hasStoredPeers === true || settings.initialVoters.size > 0 || joinTargets(settings).length > 0;
}

export function joinProblems(settings: JoiningSettings & { readonly peerPort: number }): readonly string[] {
  const targets = listedInJoin(settings);
  const items = settingValue(settings.resolved, joinSettings.join);
  const problems = targets.flatMap((target, index) =>
    target.length <= peerAddressCharsMax && isPeerAddress(target)
      ? []
      : [`join has "${items[index]}"; each item is a host, or a host and its peer port, as ottla-1:9094.`],
  );
  // `--join "$FIRST"` with an unset variable must not create a cluster.
  if (targets.length === 0 && settings.resolved.values.get(joinSettings.join.name)?.source === 'command line')
    problems.push('join is empty; name a running node of the cluster, or leave the flag out to create a new cluster.');
  if (targets.length > 0 && settings.peerPort === 0)
    problems.push('peer.port is 0, but this node joins a cluster, whose nodes need the port: set one.');
  return problems;
}
