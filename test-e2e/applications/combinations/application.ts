/** What a row of the table consists of. An application uses only the public SDKs, as the guides show them. */
import type { Admin } from '@ottla/admin';
import type { ClientOptions } from '@ottla/client-core';
import type { Postgres } from '../../support/programs/postgres.ts';
import type { Input, Ledger } from './ledger.ts';

export interface Application {
  readonly name: string;
  /** For the manual: what it does, and what its check demands. */
  readonly description: string;
  /** The topic of its inputs, to which operations are applied. */
  readonly topic?: string;
  /** A topic that a part of Ottla has created for it. */
  readonly helperTopic?: string;
  /** The topic with the steps of its jobs. */
  readonly journalTopic?: string;
  /** The last release lacks a feature that it needs. */
  readonly isUnreleased?: boolean;
  /** The commands that create its topics. The first one is for `topic`. */
  readonly setUp: readonly string[];
  readonly needsDatabase?: boolean;
  /** It passes each use of the database to `standStill`, so virtual time can run at full speed. */
  readonly holdsTime?: boolean;
  /** Creates what lies outside of the cluster and outlives each process, such as a list of sent mails. */
  install(surroundings: Surroundings): Installation | Promise<Installation>;
}

export interface Surroundings {
  readonly ledger: Ledger;
  /** Set with `needsDatabase`. It has what the previous run has left. */
  readonly database: Postgres | undefined;
  /** The committed records of a topic, as the operator reads them. */
  readonly read: (topic: string) => Promise<{ readonly key: string; readonly value: string }[]>;
  /** Runs a command, which must succeed. */
  readonly ottla: (line: string) => Promise<string>;
  /** For a client of the operator. */
  readonly client: () => ClientOptions;
  withAdmin<Result>(use: (admin: Admin) => Promise<Result>): Promise<Result>;
  /** Virtual time stands still until this work in the real world has ended. */
  readonly standStill: <Result>(work: Promise<Result>) => Promise<Result>;
  readonly pass: (durationMs: number) => Promise<void>;
}

export interface Installation {
  open(process: Process): Instance;
  /** What the user of this application does about a message, by the name of its advice. */
  readonly remedies: Readonly<Record<string, (match: RegExpExecArray) => unknown>>;
  /** The operator deletes the helper topic on purpose. `refusal` is empty, or says what to do before `--force`. */
  giveUpHelperTopic?(refusal: string): void;
  uninstall?(): Promise<void>;
}

/** The remedy that needs nothing else: a stopped application is started again after each remedy. */
export const restart = (): void => undefined;

/** One process of an application. */
export interface Process {
  readonly client: ClientOptions;
  /** Aborted when the process is to end. */
  readonly signal: AbortSignal;
  /** Closes the client when the process ends. */
  readonly own: <Client extends { close(): Promise<unknown> }>(client: Client) => Client;
  /** If the work rejects, the application has stopped. */
  readonly background: (work: Promise<unknown>) => void;
}

export interface Instance {
  /** Also called without `start`, to make a backlog. */
  write(input: Input): Promise<unknown>;
  /** The part that brings a backlog into the topic, if `write` does not. */
  readonly publisher?: Pick<Instance, 'start' | 'check'>;
  start(): unknown;
  /** Throws an `AssertionError` while the result is not exact. Any other error means that the application has stopped. */
  check(): unknown;
}
