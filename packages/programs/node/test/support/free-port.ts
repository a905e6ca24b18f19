/** A free port, for a server whose port must be known before its start. */
import { createNodeRandomness } from '@ottla/platform-node';
import { freePorts } from '../../src/cluster/free-ports.ts';
import { clusterPortsPerBlock } from '../../src/limits.ts';

/** Kubernetes uses the ports from here on. */
const firstNodePort = 30_000;
const reserved: number[] = [];

/** No other suite gets this port, not even while its server is killed. */
export async function freePort(): Promise<number> {
  const port = reserved.shift();
  if (port !== undefined) return port < firstNodePort ? port : freePort();
  reserved.push(...(await freePorts('127.0.0.1', clusterPortsPerBlock - 1, createNodeRandomness())));
  return freePort();
}
