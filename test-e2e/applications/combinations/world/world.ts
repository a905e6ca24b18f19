/** The virtual time and the network that all clusters, applications and commands of one run share. */

import { setTimeout as sleep } from 'node:timers/promises';
import { type LogFields, type Logger, messageOf, silentLogger } from '@ottla/base';
import { type ClientPlatform, defaultClientPlatform, wait } from '@ottla/client-core';
import { createNodeCompression, nodeCrc32c } from '@ottla/platform-node';
import {
  createSeededRandomness,
  createVirtualLan,
  Life,
  type RpcLinks,
  type SeededRandomness,
  type VirtualNetwork,
  VirtualTime,
} from '@ottla/platform-virtual';
import { createMemoryRpc, unaryCall } from '@ottla/rpc';
import { type Ended, ottla } from '../../../../packages/programs/cli/test/typed.ts';

export const minuteMs = 60_000;
export const dayMs: number = 24 * 60 * minuteMs;

/** Beside a real server, virtual time runs at most this much faster than real time. */
const pace = 5;
/** A run that needs more virtual time waits for something that never happens. Jumps of the clock do not count. */
const runMsMax = 240 * minuteMs;

export class World {
  readonly time: VirtualTime;
  readonly network: VirtualNetwork;
  readonly links: RpcLinks;
  readonly randomness: SeededRandomness;
  /** Commands, their output, and warnings, for the report of a failure. */
  readonly timeline: string[] = [];
  #isPaced: boolean;
  /** Time stands still until all of them have resolved. */
  readonly #holds = new Set<Promise<void>>();
  #failure: Error | undefined;
  #processes = 0;

  constructor(seed: number, hasRealServer: boolean) {
    this.#isPaced = hasRealServer;
    this.time = new VirtualTime(hasRealServer ? { wallMs: Date.now() } : {});
    this.randomness = createSeededRandomness(seed);
    const { network, links } = createVirtualLan(this.time, () => 0.25, { createMemoryRpc, unaryCall });
    this.network = network;
    this.links = links;
  }

  /** Lets time pass until the work has ended. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    const state = { hasEnded: false };
    void Promise.allSettled([work]).then(() => (state.hasEnded = true));
    for (let pacedUntilMs = 0; !state.hasEnded;) {
      if (this.#failure !== undefined) throw this.#failure;
      if (this.time.elapsedMs > runMsMax) throw new Error('the run does not end');
      await this.time.step();
      for (const hold of this.#holds) await hold;
      if (!this.#isPaced || this.time.elapsedMs < pacedUntilMs) continue;
      pacedUntilMs = this.time.elapsedMs + 20 * pace;
      await sleep(20);
    }
    return work;
  }

  /** Ends `run` with this error. */
  fail(error: Error): void {
    this.#failure ??= error;
  }

  pass(durationMs: number): Promise<void> {
    return wait(this.time.timers, durationMs);
  }

  /** For minutes in which a real server has no work. */
  async passQuickly(durationMs: number): Promise<void> {
    const wasPaced = this.#isPaced;
    this.#isPaced = false;
    await this.pass(durationMs);
    this.#isPaced = wasPaced;
  }

  /** Time stands still until the result is called. Otherwise hours could pass while Node loads a module. */
  holdTime(): () => void {
    let release = (): void => undefined;
    const hold = new Promise<void>((resolve) => (release = resolve));
    this.#holds.add(hold);
    return () => {
      this.#holds.delete(hold);
      release();
    };
  }

  note(line: string): void {
    this.timeline.push(`${(this.time.elapsedMs / 1000).toFixed(1).padStart(7)} ${line}`);
  }

  /** Each call returns another stream. */
  processRandomness(): SeededRandomness {
    this.#processes += 1;
    return this.randomness.stream(`process ${this.#processes}`);
  }

  /** The ports of a new client process on this host. */
  ports(host: string, life: Life = new Life()): Omit<ClientPlatform, 'buffers'> {
    return {
      clock: this.time.clock,
      timers: life.timers(this.time.timers),
      randomness: this.processRandomness(),
      rpc: this.links.of(host, life),
      compression: createNodeCompression(),
      crc32c: nodeCrc32c,
      logger: silentLogger,
    };
  }

  /** Runs the command `ottla` on the ports of this world. Time stands still while it loads its code and reads its files. */
  async command(words: readonly string[]): Promise<Ended> {
    const ports = this.ports('operator');
    const release = this.holdTime();
    const channel: typeof ports.rpc.channel = (options) => {
      release();
      return ports.rpc.channel(options);
    };
    const listeners = process.listeners('SIGINT');
    const realPorts = { ...defaultClientPlatform() };
    Object.assign(defaultClientPlatform(), ports, { rpc: { ...ports.rpc, channel } });
    try {
      return await ottla(...words);
    } finally {
      release();
      Object.assign(defaultClientPlatform(), realPorts);
      // A command expects its process to end.
      for (const listener of process.listeners('SIGINT'))
        if (!listeners.includes(listener)) process.off('SIGINT', listener);
    }
  }
}

/** A logger that passes each event on as one line. */
export function lineLogger(warned: (line: string) => void, informed?: (line: string) => void): Logger {
  const lineOf = (event: string, fields: LogFields = {}): string =>
    [event, ...Object.entries(fields).map(([name, value]) => `${name}=${messageOf(value)}`)].join(' ');
  const logger: Logger = {
    debug: () => undefined,
    info: (event, fields) => informed?.(lineOf(event, fields)),
    warn: (event, fields) => warned(lineOf(event, fields)),
    error: (event, fields) => warned(lineOf(event, fields)),
    child: () => logger,
  };
  return logger;
}
