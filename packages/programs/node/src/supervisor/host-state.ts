/** The state, the inputs and the effects of `stepHost`. A broker is named by its index, which is 0 for the first one. */
import type { NodeErrorCode } from '../node-error.ts';
import type { BrokerTies } from './link-functions.ts';

export interface HostState {
  /** The brokers with an index below it are wanted, and the others are surplus. */
  readonly count: number;
  /** Those that have a subdirectory or a process. It always has the first broker. */
  readonly brokers: Map<number, BrokerState>;
  phase: 'starting' | 'running' | 'stopping';
  /** The brokers that had completed their start at the beginning of this round. */
  started: readonly number[];
  /** At most one task runs, so no other one can outdate its result. */
  task: HostTask | undefined;
  /** Why wanted brokers are not started. */
  missingBecause: string | undefined;
}

export interface BrokerState {
  /** Its subdirectory is marked as leaving, or it has reported its removal. Never true for the first broker. */
  isMarked: boolean;
  /** The cluster has named it as its own and without replicas, and has not named replicas since. */
  isDrained: boolean;
  /** The segment files of a drained broker, and the rounds for which their number has not changed. */
  leftover: { readonly segments: number; readonly rounds: number } | undefined;
}

/** Work that ends with the input `done` or `failed`. Each task can be repeated, also by a later start. */
export type HostTask =
  | { readonly kind: 'checkAddition' | 'cordon'; readonly indexes: readonly number[] }
  | { readonly kind: BrokerTaskKind; readonly index: number };

type BrokerTaskKind =
  | 'markLeaving'
  /** Ends the cordon, and removes the mark. */
  | 'takeBack'
  /** Its result is an inspection. */
  | 'inspect'
  | 'moveReplicas'
  /** Stops the broker, and removes it from the cluster. Its result is an inspection after that. */
  | 'remove'
  | 'deleteDirectory'
  | 'setDirectoryAside';

/** What a broker still has in the cluster and in its subdirectory. */
export interface Inspection extends BrokerTies {
  readonly segments: number;
}

export type HostInput =
  | { readonly kind: 'round'; readonly started: readonly number[] }
  | { readonly kind: 'done'; readonly inspection?: Inspection | undefined }
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'brokerError'; readonly index: number; readonly code: NodeErrorCode; readonly message: string }
  | { readonly kind: 'stop' };

export type HostEffect =
  | { readonly kind: 'run'; readonly task: HostTask }
  | { readonly kind: 'keepRunning' | 'forget' | 'reportRemovedWithReplicas'; readonly index: number }
  | { readonly kind: 'completeStart' }
  | { readonly kind: 'failStart'; readonly index: number; readonly code: NodeErrorCode; readonly message: string }
  | { readonly kind: 'reportMissing'; readonly brokers: number; readonly reason: string }
  | { readonly kind: 'reportDraining'; readonly index: number; readonly replicas: number }
  | { readonly kind: 'reportWaiting'; readonly reason: string };

/** `further` have a subdirectory, and `leaving` are those of them with the mark. */
export function newHostState(count: number, further: readonly number[], leaving: readonly number[]): HostState {
  const brokers = new Map([0, ...further].map((index) => [index, newBrokerState(leaving.includes(index))]));
  return { count, brokers, phase: 'starting', started: [], task: undefined, missingBecause: undefined };
}

export function newBrokerState(isMarked: boolean): BrokerState {
  return { isMarked, isDrained: false, leftover: undefined };
}

/** Whether further rounds have nothing to do. */
export function isResized({ phase, count, brokers }: HostState): boolean {
  const allStay = [...brokers].every(([index, { isMarked }]) => index < count && !isMarked);
  return phase === 'running' && brokers.size === count && allStay;
}
