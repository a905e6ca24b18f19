/** Conditional appends and a Kafka client compete for three keys, while leaders are killed. The rules are those of the simulator. */
import { rmSync } from 'node:fs';
import { Admin } from '@ottla/admin';
import { messageOf } from '@ottla/base';
import { KeyedTopic } from '@ottla/keys';
import {
  compareWithScan,
  type KeyEvent,
  KeyHistory,
  keyNames,
  recordedAppend,
  type SeenRecord,
} from '@ottla/simulator';
import kafkajs from 'kafkajs';
import { type Member, RealCluster } from '../cluster/real-cluster.ts';
import { filesBelow } from '../lib/node-process.ts';
import { sleep, waitUntil } from '../lib/processes.ts';
import { sized } from '../lib/settings.ts';

const indexed = { 'key.index.enable': 'true', 'segment.index.bytes': '1024', 'segment.bytes': '16384' };
const topics = {
  events: indexed,
  states: { ...indexed, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
};
const appendsPerStep = sized(200, 50);
const waitMs = 120_000;

/** The problems that were found. */
export async function runKeys(): Promise<string[]> {
  const cluster = await RealCluster.started(undefined, undefined, { withoutProxies: true });
  const connection = { bootstrapServers: cluster.bootstrap() };
  const admin = new Admin(connection);
  const load = new KeyLoad();
  try {
    await admin.createTopics(Object.entries(topics).map(([name, configs]) => ({ name, partitions: 1, configs })));
    for (const topic of Object.keys(topics)) load.start(cluster, topic);
    for (let round = 0; round < sized(8, 2); round += 1) {
      await load.progress();
      const [topic] = await admin.describeTopics([round % 2 === 0 ? 'events' : 'states']);
      const leader = cluster.members.find(({ id }) => id === topic?.partitions[0]?.leaderId) as Member;
      await cluster.kill(leader);
      // The restarted node must build the missing part of its index again.
      for (const path of filesBelow(cluster.directoryOf(leader), '.run').slice(-1)) rmSync(path);
      await load.progress();
      await cluster.start(leader);
      await waitUntil('all replicas are in sync', waitMs, async () =>
        (await admin.describeTopics(Object.keys(topics))).every(
          ({ partitions }) => partitions[0]?.inSyncReplicaIds.length === 3,
        ),
      );
    }
    await load.finish();
    await Promise.all(cluster.members.map((member) => cluster.kill(member)));
    await Promise.all(cluster.members.map((member) => cluster.start(member)));
    const { history, results } = load;
    for (const topic of Object.keys(topics))
      for (const [key, scanned] of await compareWithScan(connection, topic, history))
        history.of(topic, key).check(scanned, topic === 'states');
    console.log(`keys: ${JSON.stringify(results)}`);
    if (results.kafka === 0) history.report('traffic', 'the Kafka client has written nothing');
    return history.violations.map(({ invariant, message }) => `${invariant}: ${message.slice(0, 500)}`);
  } finally {
    await Promise.all([load.close(), admin.close()]);
    await cluster.close();
  }
}

class KeyLoad {
  readonly history = new KeyHistory();
  readonly results = { 'conditional append': 0, 'repeated append': 0, conflict: 0, kafka: 0 };
  readonly #clients: KeyedTopic<KeyEvent>[] = [];
  readonly #writers: Promise<void>[] = [];
  readonly #followersAtEnd: (() => boolean)[] = [];
  #serial = 0;
  #isWriting = true;

  start(cluster: RealCluster, topic: string): void {
    const failed = (error: unknown): void => this.history.report('key-error', messageOf(error));
    for (let client = 0; client < 2; client += 1) {
      const keyed = new KeyedTopic<KeyEvent>(topic, { bootstrapServers: cluster.bootstrap() });
      this.#clients.push(keyed);
      for (const key of keyNames) {
        this.#writers.push(this.#append(keyed, topic, key).catch(failed));
        if (client === 0) this.#follow(keyed, topic, key).catch(failed);
      }
    }
    this.#writers.push(this.#produce(cluster, topic).catch(failed));
  }

  progress(): Promise<void> {
    const goal = this.results['conditional append'] + appendsPerStep;
    return waitUntil('conditional appends are stored', waitMs, () => this.results['conditional append'] >= goal);
  }

  async finish(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writers);
    await waitUntil('each follower has the last record', waitMs, () =>
      this.#followersAtEnd.every((isAtEnd) => isAtEnd()),
    );
  }

  async close(): Promise<void> {
    this.#isWriting = false;
    await Promise.all([...this.#clients.map((client) => client.close(0)), ...this.#writers]);
  }

  async #append(keyed: KeyedTopic<KeyEvent>, topic: string, key: string): Promise<void> {
    const ledger = this.history.of(topic, key);
    while (this.#isWriting) {
      const event = { write: String(this.#serial++), parts: 1 + (this.#serial % 3), expected: ledger.position };
      const result = await recordedAppend(keyed, key, ledger, event);
      this.results[result] += 1;
    }
  }

  async #follow(keyed: KeyedTopic<KeyEvent>, topic: string, key: string): Promise<void> {
    const ledger = this.history.of(topic, key);
    const records: SeenRecord[] = [];
    ledger.reads.push(records);
    this.#followersAtEnd.push(() => records.at(-1)?.position === ledger.position);
    for await (const record of keyed.follow(key)) {
      ledger.saw(record);
      records.push(record);
    }
  }

  /** Without retries, because these would store a record twice. */
  async #produce({ members }: RealCluster, topic: string): Promise<void> {
    const brokers = members.map(({ ports }) => `127.0.0.1:${ports.kafka}`);
    const producer = new kafkajs.Kafka({
      brokers,
      logLevel: kafkajs.logLevel.NOTHING,
      retry: { retries: 0 },
    }).producer();
    while (this.#isWriting) {
      const value = { write: String(this.#serial++), part: 0, parts: 1 };
      const key = keyNames[this.#serial % keyNames.length] as string;
      try {
        await producer.connect();
        const [sent] = await producer.send({ topic, messages: [{ key, value: JSON.stringify(value) }] });
        this.history.of(topic, key).saw({ position: Number(sent?.baseOffset), value });
        this.results.kafka += 1;
      } catch {
        // The outcome is unknown, which the rules allow for.
        await producer.disconnect();
      }
      await sleep(30);
    }
    await producer.disconnect();
  }
}
