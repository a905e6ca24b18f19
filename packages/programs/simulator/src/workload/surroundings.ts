/** The objects that all clients of the workload use. */
import type { Clock, RpcNetwork, Timers } from '@ottla/base';
import type { QueueOptions } from '@ottla/queue';
import type { SeededRandomness, VirtualNetwork } from '@ottla/testing';
import type { History } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { Timeline } from '../trace/timeline.ts';
import { clientLogger } from '../world/client-logger.ts';
import type { BasicSwarm } from '../world/swarm.ts';
import type { Catalog } from './catalog.ts';
import type { BatchTools } from './values.ts';

/** `working`: clients begin new operations. `draining`: they finish operations in flight. `over`: they end. */
export type Phase = 'working' | 'draining' | 'over';

/** The clients' part of the *swarm*, the configuration that a run draws from its seed. */
export interface WorkloadSwarm extends BasicSwarm {
  /** Clients that move replicas and leaders. */
  readonly replicaAdministrators?: number;
  /** Consumers of the SDK that are members of one group. */
  readonly groupConsumers?: number;
  /** Clients that delete a topic and create it again under the same name. */
  readonly topicRecreators?: number;
  /** The probability with which a group member pauses for longer than its session, at each step. */
  readonly memberPauses?: number;
}

/** The brokers that the clients use. */
export interface Brokers {
  /** In the order of their ids, which begin at 1. */
  readonly hosts: readonly string[];
  /** For the SDK. */
  readonly bootstrapServers: string;
  readonly replicationFactor: number;
  /** Whether the nodes have `min.insync.replicas` in their settings, so that topics need none. */
  readonly setMinInsync?: boolean;
  /** Whether this broker is being removed. Nobody moves replicas to it. */
  readonly isLeaving?: (id: number) => boolean;
}

/** Shared by all clients, except for the random numbers. */
export interface Context {
  readonly history: History;
  readonly timeline: Timeline;
  readonly randomness: SeededRandomness;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly network: VirtualNetwork;
  /** gRPC as this host sees it. */
  rpcOf(host: string): RpcNetwork;
  readonly brokers: Brokers;
  readonly tools: BatchTools;
  readonly swarm: WorkloadSwarm;
  readonly catalog: Catalog;
  phase(): Phase;
  /** The highest log start that the partition was seen to have on a node; -1 if none is known. */
  logStartOf(key: PartitionKey): number;
}

export type SdkOptions = Pick<QueueOptions, 'clientId' | 'requestTimeoutMs'> &
  Required<Pick<QueueOptions, 'bootstrapServers' | 'platform'>>;

/** The options of a client of the SDK on this host. */
export function sdkOptionsOf(host: string, context: Context, randomness: SeededRandomness): SdkOptions {
  const { clock, timers, tools, brokers } = context;
  const platform = { clock, timers, rpc: context.rpcOf(host), randomness, ...tools, logger: clientLogger };
  return { bootstrapServers: brokers.bootstrapServers, platform, requestTimeoutMs: 2000 };
}
