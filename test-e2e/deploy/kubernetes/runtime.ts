/** A container runtime, as far as the suite needs one. */
import type { Finished } from '../../support/processes.ts';

/** A container that is about to run. */
export interface ContainerPlan {
  /** The name of its pod. */
  readonly pod: string;
  readonly image: string;
  readonly command: readonly string[] | undefined;
  readonly args: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** All names that lead to it. */
  readonly hostNames: readonly string[];
  readonly mounts: readonly Mount[];
  readonly user: { readonly id: number; readonly group: number; readonly supplementaryGroup: number };
  readonly isReadOnly: boolean;
  readonly mayGainPrivileges: boolean;
  readonly droppedCapabilities: readonly string[];
  readonly memoryBytes: number;
}

/** A folder of this machine in a container. */
export interface Mount {
  readonly folder: string;
  readonly path: string;
  readonly isReadOnly: boolean;
}

/** A container that runs. */
export interface RunningContainer {
  /** The address at which all its ports can be reached. A later pod of the same name has another one. */
  readonly address: string;
  /** Resolves with the exit code. */
  readonly ended: Promise<number>;
  exec(command: readonly string[]): Promise<Finished>;
  terminate(): Promise<unknown>;
  /** Also ends it. */
  remove(): Promise<unknown>;
  output(): Promise<string>;
}

/** Containers find the address of the API server in the variable `API_SERVER`. */
export interface ContainerRuntime {
  /** What runs the pods, for the report. */
  readonly title: string;
  /** Runs a container to its end. */
  runToEnd(plan: ContainerPlan): Promise<Finished>;
  /** A restarted container keeps the `address` of its pod. */
  start(plan: ContainerPlan, address?: string): Promise<RunningContainer>;
  /** Resolves a host name as containers do. */
  addressOf(hostName: string): string | undefined;
  close(): Promise<void>;
}
