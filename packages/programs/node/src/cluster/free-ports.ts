/**
 * Ports for listeners whose addresses must be known before they open, and that a restarted node can use again.
 *
 * The port of a killed node is free, so a cluster of another process could take it. Therefore ports come in blocks. The
 * owner of a block listens on its first port, and everybody else skips a block whose first port is in use.
 */
import { createServer, type Server } from 'node:net';
import type { Randomness } from '@ottla/base';
import { clusterPortsEnd, clusterPortsFirst, clusterPortsPerBlock, clusterStartTriesMax } from '../limits.ts';
import { NodeError } from '../node-error.ts';

interface ReservedPorts {
  readonly ports: readonly number[];
  /** Gives the ports back. Without this call, they stay reserved until the process ends. */
  readonly release: () => Promise<void>;
}

/**
 * Calls `use` with reserved ports. Another program may take one of them before it is used. If `use` fails for that reason,
 * it is called again with other ports.
 */
export async function withFreePorts<Result>(
  wanted: { readonly host: string; readonly count: number; readonly randomness: Randomness },
  use: (ports: readonly number[], release: () => Promise<void>) => Promise<Result>,
): Promise<Result> {
  for (let tries = 1; ; tries += 1) {
    const { ports, release } = await reservePorts(wanted.host, wanted.count, wanted.randomness);
    try {
      return await use(ports, release);
    } catch (error) {
      await release();
      const isTaken = error instanceof NodeError && error.code === 'portInUse';
      if (!isTaken || tries >= clusterStartTriesMax) throw error;
    }
  }
}

/** Returns this number of free ports, which are reserved until the process ends. */
export async function freePorts(host: string, count: number, randomness: Randomness): Promise<readonly number[]> {
  return (await reservePorts(host, count, randomness)).ports;
}

const blocks = Math.floor((clusterPortsEnd - clusterPortsFirst) / clusterPortsPerBlock);

/** The next block to try. It only increases, so a client of a stopped cluster does not reach the next one. */
let nextBlock: number | undefined;

async function reservePorts(host: string, count: number, randomness: Randomness): Promise<ReservedPorts> {
  const claims: Server[] = [];
  const ports: number[] = [];
  const release = async (): Promise<void> => {
    await Promise.all(claims.splice(0).map(close));
  };
  nextBlock ??= randomness.uint32() % blocks;
  try {
    for (let tries = 0; ports.length < count; tries += 1) {
      if (tries >= blocks)
        throw new NodeError('portInUse', `no free ports were found on ${host} for the nodes of the cluster`);
      const first = clusterPortsFirst + (nextBlock % blocks) * clusterPortsPerBlock;
      nextBlock += 1;
      const claim = await tryListen(host, first);
      if (claim === undefined) continue;
      claims.push(claim.unref());
      for (let port = first + 1; port < first + clusterPortsPerBlock && ports.length < count; port += 1)
        if (await isFree(host, port)) ports.push(port);
    }
  } catch (error) {
    await release();
    throw error;
  }
  return { ports, release };
}

async function isFree(host: string, port: number): Promise<boolean> {
  const server = await tryListen(host, port);
  if (server !== undefined) await close(server);
  return server !== undefined;
}

function close(server: Server): Promise<unknown> {
  return new Promise((resolve) => server.close(resolve));
}

/** Listens on a port. Undefined if it is in use or reserved: Windows keeps ranges for Hyper-V, and refuses them with EACCES. */
function tryListen(host: string, port: number): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE' || error.code === 'EACCES') resolve(undefined);
      else reject(new NodeError('io', `cannot listen on ${host}: ${error.message}`, { cause: error }));
    });
    server.listen({ host, port, exclusive: true }, () => resolve(server));
  });
}
