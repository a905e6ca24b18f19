/** What the clients of the metadata simulation share. `swarm` is the run's random parameters, and `plant` its deliberate bug, if any. */
import type { MetadataCommand, ReplyTo, SubmitResult } from '@ottla/metadata-core';
import type { SeededRandomness, VirtualTime } from '@ottla/testing';
import type { Recorder } from '../checkers/linearizability/recorder.ts';
import type { Report } from '../checkers/violation.ts';
import type { MetadataCluster } from './cluster.ts';
import type { Acknowledged } from './invariants/acknowledged.ts';
import type { FencingTokens } from './invariants/fencing-tokens.ts';
import type { SessionsKept } from './invariants/sessions.ts';
import type { RevisionsKnown } from './invariants/watches.ts';
import type { ClientAccess, MetadataPlant } from './plant.ts';
import type { MetadataSwarm } from './swarm.ts';

export interface ClientContext {
  readonly cluster: MetadataCluster;
  readonly time: VirtualTime;
  readonly swarm: MetadataSwarm;
  readonly plant: MetadataPlant | undefined;
  readonly recorder: Recorder;
  readonly acknowledged: Acknowledged;
  readonly tokens: FencingTokens;
  readonly sessions: SessionsKept;
  readonly revisions: RevisionsKnown;
  readonly report: Report;
  readonly note: (what: string) => void;
  readonly pause: (ms: number) => Promise<void>;
  readonly isOver: () => boolean;
  /** Records that this client got a successful response. */
  readonly served: (client: string) => void;
}

/** One client, with its own random numbers. */
export interface Client extends ClientContext {
  readonly name: string;
  readonly chance: SeededRandomness;
}

/** A running node as its clients see it. They call its metadata service directly, without gRPC. */
export interface ServingNode {
  readonly access: ClientAccess;
  /** Resolves when the process has ended. Calls in flight never settle then. */
  readonly ended: Promise<void>;
}

/** A random running node; undefined if there is none. */
export function anyNode({ cluster, plant, chance }: Client): ServingNode | undefined {
  const { running } = cluster;
  if (running.length === 0) return undefined;
  const { node, ended } = chance.pick(running).machine;
  const log = node && cluster.logOf(node.metadata);
  if (node === undefined || log === undefined) return undefined;
  return { access: plant?.access?.(node.metadata, log) ?? node.metadata, ended };
}

/** Submits a command through a node. If the node stops first, the outcome is unknown. */
export async function submitted<Command extends MetadataCommand>(
  { access, ended }: ServingNode,
  command: Command,
): Promise<SubmitResult<ReplyTo<Command>> | undefined> {
  return Promise.race([access.submit(command), ended.then(() => undefined)]);
}
