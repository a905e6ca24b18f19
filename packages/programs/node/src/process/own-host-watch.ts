/**
 * Notices that the address which a node has found for itself with `join` is wrong. That happens in two ways:
 *
 * - The node starts before its VPN. The route to its peers is then the default route, so it listens on its LAN address, which no peer
 *   can reach. Until the node is ready, the route is therefore checked again and again.
 * - A running node loses its address, for example to a new DHCP lease.
 *
 * The node moves only to an address from which it reaches a peer. While its VPN is down, it keeps its address and waits.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ownHostCheckMs } from '../limits.ts';
import { machineAddresses, reachesPeer } from '../own-host.ts';
import type { RoutedHost } from '../settings/node-settings.ts';

interface WatchOptions {
  readonly current: RoutedHost;
  /** The address that a start would choose now. */
  readonly findAgain: () => Promise<RoutedHost | undefined>;
  readonly isReady: () => boolean;
  readonly signal: AbortSignal;
}

/** Resolves with the address to which the node should move. Never resolves after the signal. */
export function whenHostMoves(options: WatchOptions): Promise<string> {
  return new Promise((resolve) => {
    // It rejects when the signal ends its sleep.
    watch(options).then(resolve, () => undefined);
  });
}

async function watch({ current, findAgain, isReady, signal }: WatchOptions): Promise<string> {
  // A node that listens on all addresses can get ready with the wrong one, so one more check follows the start.
  let isConfirmed = false;
  for (;;) {
    await sleep(ownHostCheckMs, undefined, { signal, ref: false });
    if (isConfirmed && machineAddresses().includes(current.address)) continue;
    isConfirmed = isReady();
    const found = await findAgain();
    if (found === undefined || found.address === current.address) continue;
    if (await reachesPeer(found.address, found.peers)) return found.address;
  }
}
