/** Brings calls to the leader or the coordinator that they are for. It can delay and double them, which also reorders them. */
import { ErrorCode, messageOf } from '@ottla/base';
import { indexOf, topicOf } from '../history/history.ts';
import { lateCallMsMax, transactionAttemptsMax } from '../limits.ts';
import type { BaseActor } from '../workload/actor.ts';
import { coordinatorCall, errorName, metadataCall } from '../workload/kafka-calls.ts';
import { type Call, KafkaClient } from '../workload/kafka-client.ts';
import { kafkaPort } from '../world/machine.ts';
import type { Reply } from './calls.ts';

/** The leader of a partition, or the coordinator of a group or of a transactional id. */
export type Route = readonly [kind: 'partition' | 'group' | 'transaction', key: string];

/**
 * How calls are disturbed. `late`: calls and their copies can arrive several transactions later. `prompt`: copies race their calls, and
 * the client waits for both. A producer that keeps its epoch gets only `prompt`, because nothing protects it from later copies.
 */
export type Mischief = 'none' | 'prompt' | 'late';

/** Errors after which the same call is repeated. */
const retriableErrors: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.CONCURRENT_TRANSACTIONS,
  ErrorCode.UNSTABLE_OFFSET_COMMIT,
]);

export class Courier {
  /** The number of calls that have failed. Each of them may still take effect. */
  failures = 0;
  readonly #actor: BaseActor;
  readonly #mischief: Mischief;
  readonly #hosts = new Map<string, string>();
  readonly #connections = new Map<string, KafkaClient>();

  constructor(actor: BaseActor, mischief: Mischief) {
    this.#actor = actor;
    this.#mischief = mischief;
  }

  /** Repeats a call until it has a final response, or for a number of attempts. Undefined unless it has succeeded. */
  async insist<Result extends Reply>(route: Route, call: Call<Result>): Promise<Result | undefined> {
    const result = await this.finalResponse(route, call);
    return result?.errorCode === ErrorCode.NONE ? result : undefined;
  }

  /** Like `insist`, and also returns a refusal. */
  async finalResponse<Result extends Reply>(route: Route, call: Call<Result>): Promise<Result | undefined> {
    const actor = this.#actor;
    for (let attempt = 1; attempt <= transactionAttemptsMax && !actor.isOver(); attempt += 1) {
      const result = await this.#sendWithMischief(route, call);
      if (result !== undefined && !retriableErrors.has(result.errorCode)) return result;
      await actor.pause(actor.random.between(1, 40 * attempt));
    }
    return undefined;
  }

  /** One undisturbed attempt. Undefined if there is no response. */
  once<Result extends Reply>(route: Route, call: Call<Result>): Promise<Result | undefined> {
    return this.#deliver(route, call, (host) =>
      this.#connections.getOrInsertComputed(host, () => this.#connection(host)),
    );
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  async #sendWithMischief<Result extends Reply>(route: Route, call: Call<Result>): Promise<Result | undefined> {
    const { random, context } = this.#actor;
    if (this.#mischief === 'none' || random.chance(0.7)) return this.once(route, call);
    if (this.#mischief === 'prompt') {
      context.history.tally.add('doubled call');
      const [result] = await Promise.all([
        this.once(route, call),
        this.#sendLateCopy(route, call, random.between(0, 50)),
      ]);
      return result;
    }
    void this.#sendLateCopy(route, call, random.between(0, random.pick([50, 1000, lateCallMsMax])));
    const isDoubled = random.chance(0.7);
    context.history.tally.add(isDoubled ? 'doubled call' : 'delayed call');
    return isDoubled ? this.once(route, call) : undefined;
  }

  /** Sends the call after a delay on a new connection, so that it can overtake other calls and outlive its client. */
  async #sendLateCopy(route: Route, call: Call<Reply>, delayMs: number): Promise<void> {
    await this.#actor.pause(delayMs);
    if (this.#actor.context.phase() === 'over') return;
    let connection: KafkaClient | undefined;
    await this.#deliver(route, call, (host) => {
      this.#actor.note(`call ${call.key} is ${delayMs} ms late`);
      connection = this.#connection(host);
      return connection;
    });
    connection?.close();
  }

  async #deliver<Result extends Reply>(
    route: Route,
    call: Call<Result>,
    connect: (host: string) => KafkaClient,
  ): Promise<Result | undefined> {
    const name = route.join(' ');
    let result: Result | undefined;
    try {
      const host = this.#hosts.get(name) ?? (await this.#findHost(route));
      this.#hosts.set(name, host);
      result = await connect(host).call(call);
      if (result.errorCode === ErrorCode.NONE) return result;
      this.#actor.note(`call ${call.key} for ${name} at ${host}: ${errorName(result.errorCode)}`);
    } catch (error) {
      this.#actor.note(`call ${call.key} for ${name}: ${messageOf(error)}`);
    }
    this.failures += 1;
    this.#hosts.delete(name);
    return result;
  }

  async #findHost([kind, key]: Route): Promise<string> {
    const { client, context } = this.#actor;
    const id =
      kind === 'partition'
        ? (await client.call(metadataCall([topicOf(key)], false))).topics[0]?.partitions[indexOf(key)]?.leaderId
        : (await client.call(coordinatorCall(kind, key))).nodeId;
    const host = context.brokers.hosts[(id ?? 0) - 1];
    if (host === undefined) throw new Error('no broker is known for it');
    return host;
  }

  #connection(host: string): KafkaClient {
    const { name, context } = this.#actor;
    const { network, timers } = context;
    return new KafkaClient({ network: network.host(name), timers, host, port: kafkaPort, clientId: name });
  }
}
