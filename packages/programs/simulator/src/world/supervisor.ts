/**
 * Starts a node, as a process manager does, and retries until it runs. It also tells whether the node needs a restart. If several starts
 * fail, it ends the disk faults.
 */
import type { PartitionIndex } from '@ottla/base';
import type { Machine } from './machine.ts';
import type { Sampler } from './sampler.ts';

/** The options of the supervisor. */
export interface SupervisorOptions {
  readonly machine: Machine;
  /** Checks the state after each start. */
  readonly sampler?: Pick<Sampler, 'started'>;
  readonly pause: (delayMs: number) => Promise<void>;
  /** Ends the disk faults if the process cannot start with them, as if the disk controller were replaced. */
  readonly clearFaults: () => void;
}

const startsBeforeClearing = 3;

/** Keeps one machine running. */
export class Supervisor {
  readonly #options: SupervisorOptions;
  #pendingStart: Promise<void> | undefined;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Starts the node, with retries, until it runs. Concurrent calls wait for the same start. */
  up(): Promise<void> {
    this.#pendingStart ??= this.#startUntilUp().finally(() => {
      this.#pendingStart = undefined;
    });
    return this.#pendingStart;
  }

  /** Whether the node runs and no part of it has stopped. */
  get isWell(): boolean {
    const { machine } = this.#options;
    const { node } = machine;
    if (node === undefined || machine.gaveUp !== undefined) return false;
    for (const [topicId, { partitions }] of node.metadata.image().topics) {
      // A log that could not be opened stays offline until the next start.
      for (const [index, { replicas }] of partitions.entries()) {
        if (!replicas.some((id) => id === node.identity.nodeId)) continue;
        const log = node.logs.get(topicId, index as PartitionIndex);
        if (log === undefined || log.state === 'failed') return false;
      }
    }
    return true;
  }

  async #startUntilUp(): Promise<void> {
    const { machine, sampler, pause, clearFaults } = this.#options;
    for (let attempt = 1; machine.node === undefined; attempt += 1) {
      if (attempt > startsBeforeClearing) clearFaults();
      const result = await machine.start();
      if (result.kind === 'up') sampler?.started(result.node);
      else await pause(100);
    }
  }
}
