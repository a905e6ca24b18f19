/** Compares each tiered partition of a run with its twin: an untiered log that has the same committed batches. */
import { type PartitionIndex, type Platform, type TopicId, wait } from '@ottla/base';
import { openLogManager } from '@ottla/log';
import { restoredLogSettings } from '@ottla/tiers';
import type { Member } from '../cluster/cluster.ts';
import { logOn, stateOn } from '../cluster/replicas.ts';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import { copiesTopic, keysOf, ledgerTopic } from '../transactions/topics.ts';
import type { Context } from '../workload/surroundings.ts';
import { type Leader, type Responses, Twin } from './twin.ts';

/** The topic of the clients without transactions. It alone has DeleteRecords and `retention.bytes`. */
export const agingTopic = 'topic-1';
export const agingKey: PartitionKey = partitionKey(agingTopic, 0);
export const tieredKeys: readonly PartitionKey[] = [...keysOf(ledgerTopic), ...keysOf(copiesTopic), agingKey];

/** The number of queries for each partition in each final read. */
const finalQuestions = 6;
/** A question that is repeated this often without faults must have a response. Until then, unused downloads may fill the small cache. */
const attemptsMax = 20;

export interface TwinsOptions {
  readonly context: Context;
  readonly members: () => readonly Member[];
  readonly retentionBytes: number;
  readonly violate: (invariant: string, message: string) => void;
}

export class Twins {
  readonly #options: TwinsOptions;
  readonly #twins = new Map<PartitionKey, Twin>();
  #questions = 0;
  #responsesFromBucket = 0;

  constructor(options: TwinsOptions) {
    this.#options = options;
  }

  async open(platform: Platform): Promise<void> {
    const logs = await openLogManager({ ports: platform, directory: '/twins', settingsOf: () => restoredLogSettings });
    for (const [number, key] of tieredKeys.entries()) {
      const topicId = String(number + 1).repeat(32) as TopicId;
      const log = await logs.create(topicId, indexOf(key) as PartitionIndex, restoredLogSettings);
      this.#twins.set(key, new Twin(log, topicOf(key)));
    }
  }

  follow(): void {
    const { members, context } = this.#options;
    const nowMs = context.clock.wallMs();
    for (const [key, twin] of this.#twins) {
      const logs = members().flatMap((member) => logOn(member, key) ?? []);
      const ahead = logs.filter((log) => log.highWatermark > twin.log.endOffset);
      for (const log of ahead) void twin.follow(log, nowMs);
      const isGone = ahead.length > 0 && logs.every((log) => log.startOffset > twin.log.endOffset);
      const leader = isGone ? this.#leaderOf(key) : undefined;
      if (leader !== undefined) void twin.followBucket(leader, nowMs);
    }
  }

  async deleteSome(): Promise<void> {
    const { randomness, history } = this.#options.context;
    const leader = this.#leaderOf(agingKey);
    const chance = randomness.stream(`deletion-${this.#questions}`);
    if (leader !== undefined && (await this.#twins.get(agingKey)?.deleteSome(leader, chance)) === true)
      history.tally.add('deleted records');
  }

  /** Sends one random query, seeded by `name`, to the leader and the twin, and reports a difference. Undefined without a response. */
  async compare(
    key: PartitionKey,
    name = `twin-${this.#questions + 1}`,
    atEnd = false,
  ): Promise<Responses | undefined> {
    const { context, violate } = this.#options;
    const leader = this.#leaderOf(key);
    this.#questions += 1;
    const chance = context.randomness.stream(name);
    const responses = leader && (await this.#twins.get(key)?.ask(leader, chance, atEnd));
    if (responses === undefined) return undefined;
    context.history.tally.add('twin answer');
    if (responses.isFromBucket === true) context.history.tally.add('twin answer from the bucket');
    this.#responsesFromBucket += Number(responses.isFromBucket === true);
    if (responses.own !== responses.expected)
      violate('twin', `${key} answers ${responses.own}, and its twin ${responses.expected}`);
    return responses;
  }

  /** The final check: each query must get a response, no record was deleted early, and each replica matches its twin. */
  async compareAll(): Promise<void> {
    const { violate, retentionBytes } = this.#options;
    await Promise.all([...this.#twins.keys()].map((key) => this.#askUntilResponse(key)));
    for (const [key, twin] of this.#twins) {
      const reason = twin.whyStartTooHigh(key === agingKey ? retentionBytes : Infinity);
      if (reason !== undefined) violate('early-deletion', `${key} ${reason}`);
      this.#compareReplicas(key, twin);
    }
  }

  get hasReadBucket(): boolean {
    return this.#responsesFromBucket > 0;
  }

  async #askUntilResponse(key: PartitionKey): Promise<void> {
    const { context, violate } = this.#options;
    for (let [responded, failed] = [0, 0]; responded < finalQuestions;) {
      await wait(context.timers, responded === 0 || failed > 0 ? 100 : 0);
      const name = `final-${context.history.finalReads}-${key}-${responded}`;
      const hasResponse = (await this.compare(key, name, responded === 0)) !== undefined;
      [responded, failed] = hasResponse ? [responded + 1, 0] : [responded, failed + 1];
      if (failed < attemptsMax) continue;
      violate(
        'twin',
        `${key} has no answer to a question that was asked ${failed} times, although the faults have ended`,
      );
      return;
    }
  }

  #compareReplicas(key: PartitionKey, twin: Twin): void {
    const { members, context, violate } = this.#options;
    for (const member of members()) {
      const log = stateOn(member, key)?.isr.some((id) => id === member.id) === true ? logOn(member, key) : undefined;
      if (log === undefined) continue;
      context.history.tally.add(log.startOffset > 0 ? 'replica with tiers' : 'whole replica');
      const [own, expected] = [twin.historyOf(log), twin.historyOf(twin.log)];
      if (own !== expected)
        violate('replica-history', `${key} on ${member.host} has ${own}, and its twin has ${expected}`);
    }
  }

  #leaderOf(key: PartitionKey): Leader | undefined {
    for (const member of this.#options.members()) {
      const [state, log, node] = [stateOn(member, key), logOn(member, key), member.machine.node];
      if (state?.leader === member.id && log !== undefined && node !== undefined)
        return { services: node.broker.services, log, leaderEpoch: state.leaderEpoch };
    }
    return undefined;
  }
}
