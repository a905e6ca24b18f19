/** A process that stops just before one of its writes, as after SIGSTOP. One that never continues is as good as killed. */
import type { RpcNetwork } from '@ottla/base';
import type { ClientPlatform } from '@ottla/client-core';
import { cluster, connection } from '../virtual-queues.ts';

/** The requests that change nothing, and those of the set-up. */
const readPattern = /\/(Get|Describe|List|Read|Check|Create|Alter|Incremental)/;

export class FrozenProcess {
  /** The method of the write before which the process has stopped. */
  stoppedAt: string | undefined;
  readonly platform: ClientPlatform;
  readonly #channels: ReturnType<RpcNetwork['channel']>[] = [];
  #writesLeft: number;
  #deferred: (() => void)[] | undefined;

  constructor(writesBefore: number) {
    this.#writesLeft = writesBefore;
    const { timers, rpc } = cluster.clientPlatform;
    this.platform = {
      ...connection().platform,
      timers: {
        after: (ms, fire) => {
          let isCancelled = false;
          const timer = timers.after(ms, () => this.#run(() => (isCancelled ? undefined : fire())));
          return {
            cancel: () => {
              isCancelled = true;
              timer.cancel();
            },
          };
        },
        soon: (task) => timers.soon(() => this.#run(task)),
        next: (task) => timers.next(() => this.#run(task)),
      },
      rpc: { ...rpc, channel: (options) => this.#channel(rpc.channel(options)) },
    };
  }

  /** Stops at once. The promise resolves first when the process continues, before any of its timers. */
  stop(): Promise<void> {
    return new Promise((resolve) => {
      this.#deferred = [resolve];
    });
  }

  /** Stops for good, and closes the connections, as the kernel would. */
  kill(): void {
    this.#deferred = [];
    for (const channel of this.#channels) channel.close();
  }

  /** Stops before the write after so many more. */
  stopAfter(writes: number): void {
    this.#writesLeft = writes;
  }

  continue(): void {
    const deferred = this.#deferred ?? [];
    this.#deferred = undefined;
    // Each event has its own turn, so that promises run in between.
    for (const task of deferred) cluster.clientPlatform.timers.soon(task);
  }

  #run(task: () => void): void {
    if (this.#deferred === undefined) task();
    else this.#deferred.push(task);
  }

  #count(path: string, message: unknown): void {
    const { outcomes } = message as { readonly outcomes?: readonly unknown[] };
    if (readPattern.test(path) || outcomes?.length === 0 || this.#writesLeft-- !== 0) return;
    this.stoppedAt = path.slice(path.lastIndexOf('/') + 1);
    this.#deferred = [];
  }

  #channel(real: ReturnType<RpcNetwork['channel']>): ReturnType<RpcNetwork['channel']> {
    this.#channels.push(real);
    const running = (): Promise<void> => new Promise((resolve) => this.#run(resolve));
    return {
      close: () => real.close(),
      unary: async (method, request, call) => {
        this.#count(method.path, request);
        await running();
        return real.unary(method, request, call).finally(running);
      },
      open: (method, handler, call) => {
        const stream = real.open(
          method,
          {
            drained: () => this.#run(() => handler.drained()),
            ended: () => this.#run(() => handler.ended()),
            failed: (error) => this.#run(() => handler.failed(error)),
            message: (message) => this.#run(() => handler.message(message)),
          },
          call,
        );
        const write = stream.write.bind(stream);
        stream.write = (message, released) => {
          this.#count(method.path, message);
          this.#run(() => write(message, released));
          return true;
        };
        return stream;
      },
    };
  }
}
