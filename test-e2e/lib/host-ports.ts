/** Free ports for a host of up to four brokers. */
import { createNodeRandomness } from '@ottla/platform-node';
import { freePorts } from '../../packages/programs/node/src/cluster/free-ports.ts';
import type { Ports } from './node-process.ts';

/** Four brokers with three ports each fill one block of `freePorts`. */
export const portStep = 3;

export async function portsOfHost(): Promise<Ports> {
  const count = 4 * portStep;
  for (;;) {
    const ports = await freePorts('127.0.0.1', count + 1, createNodeRandomness());
    const [kafka = 0] = ports;
    if (ports[count - 1] === kafka + count - 1)
      return { kafka, grpc: kafka + 1, peer: kafka + 2, http: ports[count] ?? 0 };
  }
}
