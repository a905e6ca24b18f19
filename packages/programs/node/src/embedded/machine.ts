/** The machines of a cluster in the caller's process: each has a disk, and a node that can be killed and paused. */
import type { Logger, Platform } from '@ottla/base';
import type { Node } from '../launch/start-node.ts';
import type { NodePorts } from '../node/ports-file.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import type { ClusterClock } from './cluster-clock.ts';
import type { PlannedErrors } from './planned-errors.ts';

/** The ports with which the SDK's clients use a cluster: their option `platform`. */
export type ClusterClientPlatform = Pick<
  Platform,
  'clock' | 'timers' | 'randomness' | 'rpc' | 'compression' | 'crc32c' | 'logger'
> & {
  /** Whether the cluster's addresses exist only in memory. */
  readonly hasVirtualNetwork?: boolean;
  /** Keeps a virtual clock at the pace of the real one while a step of a job runs. */
  readonly paceClockBy?: ((work: Promise<unknown>) => void) | undefined;
};

export interface MachineAddress {
  readonly name: string;
  readonly host: string;
  readonly ports: NodePorts;
}

export interface MachinesOptions {
  /** One for each machine. */
  readonly addresses: readonly MachineAddress[];
  readonly isInMemory: boolean;
  readonly logger: Logger;
  readonly errors: PlannedErrors;
}

/** The cluster adds `connect`. */
export type MachineNode = Omit<Node, 'connect'>;

export interface Machine {
  readonly name: string;
  /** Starts a node. `stopRequested` cancels the start. */
  start(settings: NodeSettings, stopRequested: Promise<unknown>): Promise<MachineNode>;
  /** Ends the node as SIGKILL does. Written data remains. Resolves when the machine can start again. */
  kill(): Promise<void>;
  /** Stops the node as SIGSTOP does, until `resume`. */
  pause(): void;
  resume(): void;
}

export interface Machines {
  readonly clock: ClusterClock;
  readonly clientPlatform: ClusterClientPlatform;
  /** Whether the data is lost when the cluster stops. */
  readonly isInMemory: boolean;
  /** Whether the nodes have real connections. */
  readonly servesKafkaClients: boolean;
  readonly all: readonly Machine[];
  /** Breaks the connections between two machines, and refuses new ones until `heal`. */
  cut(left: Machine, right: Machine): void;
  heal(): void;
}
