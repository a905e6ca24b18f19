/** Runs a machine as `ottla start` does: it serves only with accepted metadata, and starts again after a difference. */
import type { KeyValueOperation } from '@ottla/base';
import type { MetadataService } from '@ottla/metadata-service';
import type { MetadataMachine } from '../metadata/machine.ts';

interface KeptMachineOptions {
  readonly pause: (ms: number) => Promise<void>;
  readonly onServing: (service: MetadataService) => void;
}

/** A copy of a data directory. */
export interface DirectoryCopy {
  readonly values: readonly KeyValueOperation[];
  readonly joinedAt: MetadataMachine['joinedAt'];
}

const pollMs = 50;

export class KeptMachine {
  readonly machine: MetadataMachine;
  /** Undefined while the node serves no clients. */
  serving: MetadataService | undefined;
  resets = 0;
  readonly #options: KeptMachineOptions;
  #end: 'stop' | 'powerLoss' | undefined;
  #running: Promise<void> = Promise.resolve();

  constructor(machine: MetadataMachine, options: KeptMachineOptions) {
    this.machine = machine;
    this.#options = options;
  }

  start(): void {
    this.#end = undefined;
    this.#running = this.#keepRunning();
  }

  end(how: 'stop' | 'powerLoss'): Promise<void> {
    this.#end = how;
    return this.#running;
  }

  /** The node must be stopped for this and for `restore`. */
  async copy(): Promise<DirectoryCopy> {
    const store = await this.machine.stores.open('/metadata');
    const values: KeyValueOperation[] = [];
    for await (const [key, value] of store.entries()) values.push({ kind: 'put', key, value });
    await store.close();
    return { values, joinedAt: this.machine.joinedAt };
  }

  async restore({ values, joinedAt }: DirectoryCopy): Promise<void> {
    this.machine.wipe();
    this.machine.joinedAt = joinedAt;
    const store = await this.machine.stores.open('/metadata');
    await store.batch(values, { sync: true });
    await store.close();
  }

  /** Only learners get damaged stores in these runs, so a refused store may be reset. */
  async #keepRunning(): Promise<void> {
    while (this.#end === undefined) {
      const mustReset = (await this.machine.start()) === 'refused' || (await this.#live());
      if (!mustReset) continue;
      this.resets += 1;
      await this.machine.resetStore();
    }
  }

  /** Resolves when the process has ended, with whether its store was overruled. */
  async #live(): Promise<boolean> {
    const { machine } = this;
    const life = { isOver: false, isOverruled: false };
    machine.comparison?.begin((_, mayCopy) => {
      life.isOverruled ||= mayCopy && this.serving === undefined;
      life.isOver ||= mayCopy || this.serving !== undefined;
      this.serving = undefined;
    });
    void this.#serveWhenAccepted(life);
    while (!life.isOver && this.#end === undefined) await this.#options.pause(pollMs);
    life.isOver = true;
    this.serving = undefined;
    await machine[this.#end ?? 'stop']();
    return life.isOverruled;
  }

  async #serveWhenAccepted(life: { readonly isOver: boolean }): Promise<void> {
    const { service, comparison } = this.machine;
    if (service === undefined) return;
    while (!life.isOver && !(await service.caughtUp())) await this.#options.pause(pollMs);
    await comparison?.untilAccepted();
    if (life.isOver) return;
    this.serving = service;
    this.#options.onServing(service);
  }
}
