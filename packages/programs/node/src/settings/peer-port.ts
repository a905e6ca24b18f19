/** The address of a node's peer port, and whether other nodes can use it. Pure. */
import { hostAndPort, settingValue } from '@ottla/base';
import { authorizerSettings } from '@ottla/broker';
import { peerEndpointOf } from '@ottla/raft-node';
import { isWildcard, peerHost } from './client-listeners.ts';
import { namesPeers } from './joining.ts';
import type { NodeSettings } from './node-settings.ts';
import { isLoopback } from './security.ts';
import { tlsSettings } from './tls-settings.ts';

/** From the host and the port of the node, whatever `metadata.nodes` says. */
export function localPeerAddress(settings: NodeSettings): string {
  return hostAndPort(peerHost(settings), settings.peerPort);
}

export function isLoopbackAddress(address: string): boolean {
  return isLoopback(peerEndpointOf(address)?.host ?? '');
}

/**
 * Whether the node listens to the Raft streams of others. Calls to the peer port pass logins and ACLs, so a single node that has those
 * listens only if it can check node certificates.
 */
export function hearsPeers(settings: NodeSettings): boolean {
  const { security, resolved, peerPort } = settings;
  if (namesPeers(settings)) return true;
  if (peerPort === 0) return false;
  if (!security.isSecured) return !authorizerSettings(resolved).isEnforced;
  return security.peer === 'SSL' && settingValue(resolved, tlsSettings.truststore) !== '';
}

/** Whether callers without a certificate reach the peer port of a secured single node. It then hears their hellos, but lets nobody join. */
export function hearsUnverifiedPeers(settings: NodeSettings): boolean {
  const { security, resolved } = settings;
  if (namesPeers(settings) || !hearsPeers(settings)) return false;
  return security.isSecured && settingValue(resolved, tlsSettings.allowPlaintext);
}

/** Why no other node can join this one, as part of a sentence. Undefined if one can. */
export function closedBecause(settings: NodeSettings): string | undefined {
  if (namesPeers(settings)) return undefined;
  if (settings.peerPort === 0) return 'its peer port changes with each start; restart it with a fixed --peer-port';
  if (!hearsPeers(settings))
    return 'it protects its records, but its peer port checks no certificates; restart it with the settings from `ottla security init DIR`';
  if (hearsUnverifiedPeers(settings))
    return 'it protects its records, but its peer port requires no certificates; restart it without security.allow.plaintext';
  if (isWildcard(peerHost(settings)))
    return 'it listens on all addresses, and does not know which one to give to others; restart it with --advertised-host';
  return undefined;
}

/** Whether the node may have, or may have had, peers. The address of a plain `ottla start` is of no use to other machines. */
export function expectsPeers(settings: NodeSettings): boolean {
  const isLocal = ['127.0.0.1', 'localhost', '::1'].includes(peerHost(settings));
  return namesPeers(settings) || (hearsPeers(settings) && !isWildcard(peerHost(settings)) && !isLocal);
}
