/** A client of the workload: a loop that can be killed at any time. */
import { ErrorCode, messageOf, wait } from '@ottla/base';
import type { SeededRandomness } from '@ottla/testing';
import { ClusterClient } from './cluster-client.ts';
import { errorName } from './kafka-calls.ts';
import { type Context, type SdkOptions, sdkOptionsOf } from './surroundings.ts';

/** The common part of all clients: a host, a connection, random numbers, pauses. */
export abstract class BaseActor {
  readonly name: string;
  readonly context: Context;
  readonly random: SeededRandomness;
  readonly client: ClusterClient;
  /** The number of acknowledged batches; undefined for clients that do not write. */
  acknowledged: number | undefined;
  #isKilled = false;

  constructor(name: string, context: Context) {
    this.name = name;
    this.context = context;
    this.random = context.randomness.stream(name);
    this.client = new ClusterClient(name, context);
  }

  get isKilled(): boolean {
    return this.#isKilled;
  }

  /** Whether the client may begin new operations. */
  isWorking(): boolean {
    return !this.#isKilled && this.context.phase() === 'working';
  }

  /** Whether the client must end. */
  isOver(): boolean {
    return this.#isKilled || this.context.phase() === 'over';
  }

  kill(): void {
    this.#isKilled = true;
    this.note('killed');
    this.client.close();
    void this.closeSdk(0);
  }

  /** Works until the phase is `over` or the client is killed. Never rejects because of errors of a broker or the network. */
  async run(): Promise<void> {
    while (!this.isOver()) {
      await this.pause(this.random.between(1, 2 * this.context.swarm.thinkMs));
      if (this.isOver()) break;
      try {
        await this.step();
      } catch (error) {
        this.note(`trouble: ${messageOf(error)}`);
        await this.pause(this.random.between(20, 200));
      }
    }
    this.client.close();
    await this.closeSdk(100);
  }

  /** Closes the clients of the SDK, if there are any. It is called at a kill, and with some time to finish after the last step. */
  async closeSdk(_timeoutMs: number): Promise<void> {}

  /** The options of a client of the SDK on this host. */
  sdkOptions(stream = 'sdk'): SdkOptions {
    return { ...sdkOptionsOf(this.name, this.context, this.random.stream(stream)), clientId: this.name };
  }

  note(what: string): void {
    this.context.timeline.note(this.name, what);
  }

  /** Notes the response to a request of an administrator, and counts a success. */
  noteResponse(what: string, where: string, code: number | undefined): void {
    if (code === ErrorCode.NONE) this.context.history.tally.add(what);
    this.note(`${what} ${where}: ${code === undefined ? 'no answer' : errorName(code)}`);
  }

  pause(delayMs: number): Promise<void> {
    return wait(this.context.timers, delayMs);
  }

  /** One operation of the client. May throw: the loop continues after a pause. */
  abstract step(): Promise<void>;
}
