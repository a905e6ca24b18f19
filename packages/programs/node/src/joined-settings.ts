/** Completes the settings of a real node that joins or has joined a cluster, so that it needs no other flag than `join`. */
import { once } from 'node:events';
import { resolve } from 'node:path';
import { formatSetting, settingValue } from '@ottla/base';
import { createFileSystemWithoutNativeCalls } from '@ottla/platform-node';
import { peerPlaceOf } from '@ottla/raft-node';
import { hasNoLog, readIdentity } from './node/identity.ts';
import { NodeError } from './node-error.ts';
import { isWildcard, peerHost } from './settings/client-listeners.ts';
import { joinTargets, namesPeers } from './settings/joining.ts';
import { type NodeSettings, nodeSettings } from './settings/node-settings.ts';
import { hearsPeers } from './settings/peer-port.ts';
import { resolveNodeSettings } from './settings/resolve.ts';
import { nodeIdMark, tlsSettings } from './settings/tls-settings.ts';

/** Throws a `NodeError` (`invalidSettings`) if a needed setting cannot be found out. */
export async function joinedSettings(
  settings: NodeSettings,
  { hasDirectory, hasSeveralBrokers = false }: { readonly hasDirectory: boolean; readonly hasSeveralBrokers?: boolean },
): Promise<NodeSettings> {
  // The start reports a directory that it cannot read.
  const stored = hasDirectory
    ? await readIdentity(createFileSystemWithoutNativeCalls(), resolve(settings.dataDir)).catch(() => undefined)
    : undefined;
  const targets = joinTargets(settings);
  const peers = [...targets, ...(settings.initialVoters.size === 0 ? (stored?.peers ?? []) : [])];
  if (peers.length === 0) return settings;
  const found = new Map<string, string>();
  if (settings.nodeId === undefined && stored !== undefined && (targets.length === 0 || !hasNoLog(stored)))
    found.set(nodeSettings.nodeId.name, String(stored.nodeId));
  else if (settings.nodeId === undefined) mustNotNeedId(settings);
  // Only `join` opens a node to the network. A copy of its directory that is started without flags stays on 127.0.0.1.
  const isHostGiven = settings.resolved.values.get(nodeSettings.host.name)?.source !== undefined;
  const name = isWildcard(peerHost(settings)) ? 'advertised.host' : nodeSettings.host.name;
  if (name === 'advertised.host' || (!isHostGiven && targets.length > 0)) found.set(name, await ownHostTowards(peers));
  const hasStoredPeers = stored?.peers !== undefined && settings.peerPort > 0;
  if (hasStoredPeers) mustNoticeMissingVolume(settings, peers, hasSeveralBrokers);
  return { ...(found.size === 0 ? settings : withValues(settings, found)), hasStoredPeers };
}

/**
 * Only its directory tells the first node of a grown cluster about the others. Without its volume, it depends on their calls, which a
 * single node with these settings ignores. `data.dir.required` is not enough, because an old directory may lie below the mount point.
 */
function mustNoticeMissingVolume(settings: NodeSettings, peers: readonly string[], hasSeveralBrokers: boolean): void {
  if (namesPeers(settings) || (!hasSeveralBrokers && hearsPeers(settings))) return;
  const cause = hasSeveralBrokers ? 'several brokers' : 'logins or ACLs, but no certificates on its peer port';
  throw new NodeError(
    'invalidSettings',
    `this node belongs to a cluster, but with ${cause}, it would create a second one if its volume were ever missing; nothing was changed; add --join ${peers.join()} to its flags`,
  );
}

/** The certificate is needed for the first call, and is valid for one id. */
function mustNotNeedId({ security, resolved }: NodeSettings): void {
  const files = [tlsSettings.keystore, ...(security.peer === 'SSL' ? [tlsSettings.peerName] : [])];
  if (!files.some((setting) => settingValue(resolved, setting).includes(nodeIdMark))) return;
  throw new NodeError(
    'invalidSettings',
    'a node certificate is valid for one node id, so this node needs --node-id to join. Use the id of its certificate; `ottla security issue DIR --node ID=HOST` writes one for an unused id',
  );
}

/** Connecting a UDP socket sends nothing, but makes the system choose the local address for that route. */
async function ownHostTowards(addresses: readonly string[]): Promise<string> {
  const { createSocket } = await import('node:dgram');
  for (const { host, port } of addresses.flatMap((address) => peerPlaceOf(address) ?? []))
    for (const family of ['udp4', 'udp6'] as const) {
      const socket = createSocket(family);
      try {
        socket.connect(port, host);
        await once(socket, 'connect');
        return socket.address().address;
      } catch {
        // The host has no address of this family, or there is no route to it.
      } finally {
        socket.close();
      }
    }
  throw new NodeError(
    'invalidSettings',
    `this machine cannot resolve or has no route to ${addresses.join(', ')}, so it cannot tell its own address either; correct --join, or name this machine with --host (or --advertised-host, if it listens on all addresses)`,
  );
}

/** Each given value keeps the name of its source, which `config describe` shows. */
function withValues(settings: NodeSettings, found: ReadonlyMap<string, string>): NodeSettings {
  const given = [...settings.resolved.values].flatMap(([name, { source, value }]) =>
    source === undefined ? [] : [{ name: source, texts: new Map([[name, formatSetting(value)]]) }],
  );
  const completed = resolveNodeSettings([{ name: 'cluster that the node joins', texts: found }, ...given]);
  return { ...completed, warnings: settings.warnings ?? [] };
}
