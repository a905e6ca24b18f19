/**
 * Keeps a node running until the operator ends it, as `ottla start` below a process manager does. A node stops if its metadata is damaged
 * or differs from the cluster's, and moves its store aside at the next start. The start after that copies the metadata from the leader.
 */
import type { MetadataService } from '@ottla/metadata-service';
import { RestartNeeded } from '@ottla/node';
import type { RunControl } from '../run-control.ts';
import type { Machine } from '../world/machine.ts';

const pollMs = 50;

export class ManagedNode {
  readonly machine: Machine;
  /** How often it has set its store aside. */
  resets = 0;
  readonly #control: RunControl;
  readonly #onServing: (service: MetadataService) => void;
  #isWanted = false;
  /** Whether its last start has ended with an error that a restart does not mend. */
  #wasRefused = false;
  #running: Promise<void> = Promise.resolve();

  constructor(machine: Machine, control: RunControl, onServing: (service: MetadataService) => void) {
    this.machine = machine;
    this.#control = control;
    this.#onServing = onServing;
  }

  /** Undefined unless the node is up and has not given up. */
  get serving(): MetadataService | undefined {
    return this.machine.gaveUp === undefined ? this.machine.node?.metadata : undefined;
  }

  start(): void {
    this.#isWanted = true;
    this.#running = this.#keepRunning();
  }

  async end(how: 'stop' | 'powerLoss'): Promise<void> {
    this.#isWanted = false;
    if (how === 'powerLoss') this.machine.powerLoss();
    await this.#running;
  }

  async #keepRunning(): Promise<void> {
    const { machine } = this;
    const mayGoOn = (): boolean => this.#isWanted && !machine.isDown && machine.gaveUp === undefined;
    while (this.#isWanted) {
      void machine.start().then((result) => {
        this.#wasRefused = result.kind === 'refused' && !(result.error instanceof RestartNeeded);
        if (result.kind === 'up') this.#onServing(result.node.metadata);
        if (result.kind === 'refused' && result.error instanceof RestartNeeded) this.resets += 1;
      });
      while (mayGoOn()) await this.#control.pause(pollMs);
      await machine.shutDown();
      if (this.#wasRefused) await this.#removeSetAsideStores();
      this.#wasRefused = false;
    }
  }

  /** A node that has set five stores aside refuses a sixth, and tells the operator to move them away. */
  async #removeSetAsideStores(): Promise<void> {
    const { disk } = this.machine;
    const stores = (await disk.list('/data/metadata')).filter(({ name }) => name.startsWith('set-aside-'));
    if (stores.length < 5) return;
    for (const { name } of stores) await disk.removeDirectory(`/data/metadata/${name}`);
  }
}
