/**
 * Asks the operating system about the addresses of this machine. For example, a node with `--join` and without `--host` must find the
 * address at which its peers can reach it, although the machine has one on the LAN and one in a VPN.
 */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import { peerEndpointOf } from '@ottla/raft-node';
import { ownHostCheckMs } from './limits.ts';
import { isLoopback } from './settings/security.ts';

/**
 * The local address of the route to the first of these peer addresses that has a route. Connecting a UDP socket sends nothing, but makes
 * the system choose that address.
 */
export async function ownHostTowards(peers: readonly string[]): Promise<string | undefined> {
  const { createSocket } = await import('node:dgram');
  for (const { host, port } of peers.flatMap((address) => peerEndpointOf(address) ?? []))
    for (const family of ['udp4', 'udp6'] as const) {
      const socket = createSocket(family);
      try {
        socket.connect(port, host);
        await once(socket, 'connect');
        const { address } = socket.address();
        return family === 'udp6' ? await permanentIpv6(address) : address;
      } catch {
        // The host has no address of this family, or there is no route to it.
      } finally {
        socket.close();
      }
    }
  return undefined;
}

/** The flag IFA_F_TEMPORARY in /proc/net/if_inet6. */
const temporaryFlag = 0x01;

/**
 * With privacy extensions (RFC 8981), the system prefers a temporary address, which it replaces every day. Returns the permanent address
 * of the same interface and /64 network. Only Linux tells them apart.
 */
async function permanentIpv6(chosen: string): Promise<string> {
  const table = await readFile('/proc/net/if_inet6', 'utf8').catch(() => '');
  const all = [...table.matchAll(/^(\w{32}) (\w+) \w+ \w+ (\w+)/gm)].map(([, hex = '', device = '', flags = '']) => ({
    address: new SocketAddress({ family: 'ipv6', address: hex.replace(/.{4}(?!$)/g, '$&:') }).address,
    network: `${device} ${hex.slice(0, 16)}`,
    isTemporary: (Number.parseInt(flags, 16) & temporaryFlag) !== 0,
  }));
  const temporary = all.find(({ address, isTemporary }) => isTemporary && address === chosen);
  return all.find(({ network, isTemporary }) => !isTemporary && network === temporary?.network)?.address ?? chosen;
}

/** The addresses of all interfaces that are up, including loopback. */
export function machineAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((entries = []) => entries.map(({ address }) => address));
}

/** Whether one of these peer addresses accepts a connection from this local address. A node checks that before it changes its address. */
export async function reachesPeer(localAddress: string, peers: readonly string[]): Promise<boolean> {
  const attempts = peers
    .flatMap((address) => peerEndpointOf(address) ?? [])
    .map(async (peer) => {
      const signal = AbortSignal.timeout(ownHostCheckMs);
      const socket = connect({ ...peer, localAddress, family: isIP(localAddress), signal });
      await once(socket, 'connect').finally(() => socket.destroy());
    });
  return Promise.any(attempts).then(
    () => true,
    () => false,
  );
}

/**
 * The loopback address to which a host name resolves. Debian maps the machine's own name to 127.0.1.1, where no other machine can reach a
 * listener. Undefined for `localhost`, for an IP address, and for a name that does not resolve to a loopback address.
 */
export async function loopbackBehind(host: string): Promise<string | undefined> {
  if (isIP(host) !== 0 || isLoopback(host)) return undefined;
  const { lookup } = await import('node:dns/promises');
  // The listeners report a name that does not resolve.
  const found = await lookup(host).catch(() => undefined);
  return found !== undefined && isLoopback(found.address) ? found.address : undefined;
}
