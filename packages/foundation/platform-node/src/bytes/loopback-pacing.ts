/**
 * Keeps BBR, a congestion control of Linux, away from ports that only this machine can reach.
 *
 * BBR paces loopback too. A response of 1 MiB then leaves in 16 packets, and each waits for a timer of the kernel, which nearly doubles
 * the CPU time of a fetch. Reno sends without timers, and any process may choose it. It must be set on the listening socket, because a
 * connection that began with BBR keeps its pacing. So a port that other machines can reach keeps the choice of the host for all clients.
 */
import { readFileSync } from 'node:fs';
import type { Server } from 'node:net';
import { plainHost } from '@ottla/base';
import { linuxCalls } from '../files/linux-calls.ts';

/** The internal part of Node that is used. */
interface ServerInternals {
  readonly _handle: { readonly fd?: number } | null;
}

/** Gives the connections of a listening server Reno, if it listens on loopback and the host's default is BBR. */
export function avoidLoopbackPacing(server: Server): void {
  const address = server.address();
  if (address === null || typeof address === 'string') return;
  const isLoopback = address.address === '::1' || plainHost(address.address).startsWith('127.');
  if (!isLoopback || !defaultCongestionControl().startsWith('bbr')) return;
  const calls = linuxCalls();
  const descriptor = (server as unknown as ServerInternals)._handle?.fd ?? -1;
  if (descriptor >= 0 && typeof calls !== 'string') calls.useReno(descriptor);
}

/** Empty on systems other than Linux. */
export function defaultCongestionControl(): string {
  try {
    return readFileSync('/proc/sys/net/ipv4/tcp_congestion_control', 'utf8').trim();
  } catch {
    return '';
  }
}
