/** All clients of a run: creates them, replaces killed ones, and reports their progress. */
import { ErrorCode, messageOf } from '@ottla/base';
import { checkTraffic } from '../checkers/history-checkers.ts';
import { recoveryCheckMs } from '../limits.ts';
import type { RunControl } from '../run-control.ts';
import type { BaseActor } from './actor.ts';
import { Administrator } from './administrator.ts';
import { ClusterClient } from './cluster-client.ts';
import { Consumer } from './consumer.ts';
import { groupPartitions, groupTopic } from './group-calls.ts';
import { GroupConsumer } from './group-consumer.ts';
import { AssignedMember, ClassicMember } from './group-member.ts';
import { IdempotentProducer } from './idempotent-producer.ts';
import { createTopicCall, errorName } from './kafka-calls.ts';
import { PlainProducer } from './plain-producer.ts';
import { ReplicaAdministrator } from './replica-administrator.ts';
import { SdkConsumer } from './sdk-consumer.ts';
import { SdkProducer } from './sdk-producer.ts';
import type { Context } from './surroundings.ts';
import { topicConfigs } from './topic-configs.ts';
import { TopicRecreator } from './topic-recreator.ts';

type Make = (name: string, context: Context) => BaseActor;

interface Member {
  readonly actor: BaseActor;
  readonly make: Make;
}

/** The clients. */
export class Clients {
  readonly #context: Context;
  readonly #members = new Map<string, Member>();
  readonly #runs: Promise<void>[] = [];
  #serial = 0;

  constructor(context: Context) {
    this.#context = context;
  }

  /** The hosts of the clients. */
  get hosts(): readonly string[] {
    return [...this.#members.keys()];
  }

  /** Creates the first topics of the clients. Retries until they exist. Only a scenario's own clients use the `hidden` ones. */
  async makeTopics(hidden: ReadonlyMap<string, number> = new Map()): Promise<void> {
    const { swarm, catalog } = this.#context;
    const client = new ClusterClient('setup', this.#context);
    for (let number = 1; number <= swarm.topics; number += 1) {
      const topic = `topic-${number}`;
      await this.#makeTopic(client, topic, swarm.partitions);
      catalog.add(topic, swarm.partitions);
    }
    if (swarm.classicMembers + swarm.assignedMembers > 0) await this.#makeTopic(client, groupTopic, groupPartitions);
    for (const [topic, partitions] of hidden) {
      catalog.hide(topic);
      await this.#makeTopic(client, topic, partitions);
    }
    client.close();
  }

  /** Starts as many clients of each kind as the swarm, the configuration drawn from the seed, asks for. */
  start(): void {
    const { swarm } = this.#context;
    this.add(swarm.idempotentProducers, 'idem', (name, context) => new IdempotentProducer(name, context));
    this.add(swarm.plainProducers, 'plain', (name, context) => new PlainProducer(name, context));
    this.add(swarm.consumers, 'cons', (name, context) => new Consumer(name, context));
    this.add(swarm.sdkProducers, 'sdkp', (name, context) => new SdkProducer(name, context));
    this.add(swarm.sdkConsumers, 'sdkc', (name, context) => new SdkConsumer(name, context));
    this.add(swarm.administrators, 'admin', (name, context) => new Administrator(name, context));
    this.add(swarm.replicaAdministrators ?? 0, 'mover', (name, context) => new ReplicaAdministrator(name, context));
    this.add(swarm.topicRecreators ?? 0, 'again', (name, context) => new TopicRecreator(name, context));
    this.add(swarm.groupConsumers ?? 0, 'reader', (name, context) => new GroupConsumer(name, context));
    this.add(swarm.classicMembers, 'member', (name, context) => new ClassicMember(name, context));
    this.add(swarm.assignedMembers, 'assigned', (name, context) => new AssignedMember(name, context));
  }

  /** Kills a client and starts a new one of the same kind. */
  replace(name: string): void {
    const member = this.#members.get(name);
    if (member === undefined) return;
    member.actor.kill();
    this.#members.delete(name);
    const kind = name.slice(0, name.lastIndexOf('-'));
    this.add(1, kind, member.make);
  }

  /** Waits until each running producer has got further acknowledgements, and the whole run had enough traffic. */
  async untilServed(control: RunControl, limitMs: number): Promise<void> {
    const before = this.#acknowledged();
    const isServed = (): boolean => {
      const now = this.#acknowledged();
      const isEach = [...before].every(([name, count]) => (now.get(name) ?? 0) > count);
      return isEach && checkTraffic(this.#context.history).length === 0;
    };
    if (!(await control.until(limitMs, recoveryCheckMs, isServed)))
      control.violate('liveness', `not every client is served ${limitMs} ms after the last fault`);
  }

  /** The number of acknowledged batches of each running client that writes. */
  #acknowledged(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const [name, { actor }] of this.#members)
      if (actor.acknowledged !== undefined) counts.set(name, actor.acknowledged);
    return counts;
  }

  /** Resolves when every client has ended, after the phase has become `over`. */
  async ended(): Promise<void> {
    await Promise.all(this.#runs);
  }

  /** Starts clients of one kind. */
  add(count: number, kind: string, make: Make): void {
    for (let index = 0; index < count; index += 1) {
      this.#serial += 1;
      const name = `${kind}-${this.#serial}`;
      const actor = make(name, this.#context);
      this.#runs.push(actor.run());
      this.#members.set(name, { actor, make });
    }
  }

  async #makeTopic(client: ClusterClient, topic: string, partitions: number): Promise<void> {
    const { timeline, brokers } = this.#context;
    const { replicationFactor } = brokers;
    const configs = topicConfigs(this.#context);
    for (;;) {
      try {
        const { topics } = await client.call(createTopicCall(topic, partitions, configs, replicationFactor));
        const code = topics[0]?.errorCode as ErrorCode;
        timeline.note('setup', `create ${topic}: ${errorName(code)}`);
        if (code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS) break;
      } catch (error) {
        timeline.note('setup', messageOf(error));
      }
    }
  }
}
