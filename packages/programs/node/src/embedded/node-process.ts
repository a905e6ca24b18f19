/** The process of one node inside the caller's process. It can end at any moment. */
import { Life } from '@ottla/platform-virtual';
import { NodeError } from '../node-error.ts';
import type { MachineNode } from './machine.ts';

export class NodeProcess {
  readonly life: Life = new Life();
  readonly #ended = Promise.withResolvers<void>();

  /** Ends the process. From now on, its code has no effect. */
  end(): void {
    this.life.end();
    this.#ended.resolve();
  }

  /** Settles like the start of the node. Throws if the process ends before. */
  started<Started>(starting: Promise<Started>): Promise<Started> {
    const killed = this.#ended.promise.then((): never => {
      throw killedInStart();
    });
    return Promise.race([starting, killed]);
  }

  /** Resolves when the node has stopped, or when the process has ended. */
  stopped(stopping: Promise<void>): Promise<void> {
    return Promise.race([stopping, this.#ended.promise]);
  }
}

export function killedInStart(): NodeError {
  return new NodeError('stopped', 'the node was killed while it started');
}

/** A node whose `stop` runs once. */
export function nodeWithStop(
  node: Omit<MachineNode, 'stop' | typeof Symbol.asyncDispose>,
  stop: () => Promise<void>,
): MachineNode {
  let stopping: Promise<void> | undefined;
  const stopOnce = (): Promise<void> => {
    stopping ??= stop();
    return stopping;
  };
  return { ...node, stop: stopOnce, [Symbol.asyncDispose]: stopOnce };
}
