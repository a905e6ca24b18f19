/** `ports.json`: the ports of the running node's listeners, for callers that set port 0. */

import type { FileSystem } from '@ottla/base';
import { writeFileAtomically } from '@ottla/raft-node';
import { dataEntries } from './data-entries.ts';

/** The port of each listener. */
export interface NodePorts {
  /** 0 if the node is no broker, because it has no Kafka listener. */
  readonly kafka: number;
  /** For the SDKs and the `ottla` command. */
  readonly grpc: number;
  /** For the other nodes. */
  readonly peer: number;
  /** For the console, the REST API and the schema registry. */
  readonly http: number;
}

/** Writes `<directory>/ports.json`. */
export async function writePortsFile(files: FileSystem, directory: string, ports: NodePorts): Promise<void> {
  const { kafka, grpc, peer, http } = ports;
  const text = `${JSON.stringify({ kafka, grpc, peer, http })}\n`;
  await writeFileAtomically(files, directory, dataEntries.ports, new TextEncoder().encode(text));
}
