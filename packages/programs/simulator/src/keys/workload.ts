/** The topics of the scenario `keys`, and the comparison of each history with a full scan, also in a restored copy. */
import { Admin } from '@ottla/admin';
import { VirtualObjectStore, type VirtualTime } from '@ottla/testing';
import { NodeStorage } from '@ottla/tiers';
import type { Violation } from '../checkers/violation.ts';
import type { Member } from '../cluster/cluster.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { logOn } from '../cluster/replicas.ts';
import type { ClusterSwarm } from '../cluster/swarm.ts';
import type { PartitionKey } from '../history/operations.ts';
import { livingStore } from '../tiers/bucket.ts';
import { Catalog } from '../workload/catalog.ts';
import type { Clients } from '../workload/clients.ts';
import { ReplicaAdministrator } from '../workload/replica-administrator.ts';
import type { Context } from '../workload/surroundings.ts';
import type { BucketOfProcess } from '../world/machine.ts';
import { connectionOf, KeyClient, KeyProducer } from './clients.ts';
import { eventsTopic, KeyHistory, type SeenRecord, statesTopic } from './history.ts';
import { compareWithScan } from './operations.ts';

/** Each 8 records make a file of the index. */
const indexed = {
  'key.index.enable': 'true',
  'segment.index.bytes': '128',
  'segment.ms': '1000',
  'retention.ms': '-1',
};
const configs = {
  [eventsTopic]: { ...indexed, 'remote.storage.enable': 'true', 'local.retention.bytes': '1' },
  [statesTopic]: { ...indexed, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
};
const restoredTopic = 'restored';

export class KeysWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([
    [eventsTopic, 2],
    [statesTopic, 1],
  ]);
  readonly #catalog = new Catalog();
  readonly #history = new KeyHistory();
  #members: () => readonly Member[] = () => [];

  constructor() {
    for (const [topic, partitions] of this.topics) this.#catalog.add(topic, partitions);
  }

  get keys(): readonly PartitionKey[] {
    return this.#catalog.keys;
  }

  /** Of the other clients, only one producer and one consumer remain. */
  swarm({ safetyMs, faultEveryMs }: ClusterSwarm): Partial<ClusterSwarm> {
    return {
      settings: {
        'transaction.state.log.num.partitions': '1',
        'log.retention.check.interval.ms': '1000',
        'remote.segment.bytes': '4096',
        'remote.upload.interval.ms': '1000',
        'backup.enable': 'true',
      },
      safetyMs: Math.min(safetyMs, 5000),
      faultEveryMs: Math.min(faultEveryMs, 1000),
      thinkMs: 60,
      compacts: false,
      batchRecordsMax: 12,
      valueBytesMax: 20,
      partitions: 1,
      idempotentProducers: 1,
      plainProducers: 0,
      sdkProducers: 0,
      sdkConsumers: 0,
      administrators: 0,
      topicRecreators: 0,
      groupConsumers: 0,
      classicMembers: 0,
      assignedMembers: 0,
    };
  }

  bucket(time: VirtualTime): BucketOfProcess {
    const store = new VirtualObjectStore(time.timers);
    return (platform, life) => (parts) =>
      new NodeStorage({ store: livingStore(store, life), platform, cacheBytes: 65_536, requestTimeoutMs: 800 }, parts);
  }

  start(clients: Clients, context: Context, members: () => readonly Member[]): void {
    const history = this.#history;
    this.#members = members;
    for (const [topic, values] of Object.entries(configs)) {
      void configure(context, topic, values);
      clients.add(2, topic, (name) => new KeyClient(name, context, history, topic));
    }
    clients.add(1, 'unconditional', (name) => new KeyProducer(name, context, history, false));
    clients.add(
      context.randomness.stream('keys').below(2),
      'txn',
      (name) => new KeyProducer(name, context, history, true),
    );
    const moving = { ...context, catalog: this.#catalog };
    clients.add(context.swarm.replicaAdministrators ?? 0, 'mover', (name) => new ReplicaAdministrator(name, moving));
  }

  healed(): void {
    // This workload has no faults of its own.
  }

  async readAll(context: Context): Promise<void> {
    const { finalReads, tally } = context.history;
    const check = async (topic: string): Promise<void> => {
      for (const [key, scanned] of await this.#compare(context, topic))
        this.#history.of(topic, key).check(scanned, topic === statesTopic);
    };
    await Promise.all([...this.topics.keys()].map(check));
    if (finalReads === 1) return;
    const admin = new Admin({ ...connectionOf('restorer', context), requestTimeoutMs: 30_000 });
    await admin.storage.backUp();
    await admin.storage.restoreTopic(context.randomness.stream('restore').pick([...this.topics.keys()]), {
      as: restoredTopic,
    });
    await admin.close();
    for (const scanned of (await this.#compare(context, restoredTopic)).values())
      if (scanned.length > 0) tally.add('restored key');
    for (const log of this.keys.flatMap((key) => this.#members().flatMap((member) => logOn(member, key) ?? []))) {
      if (log.startOffset > 0) tally.add('tiered replica');
      if (log.compactedOffset > 0) tally.add('compacted replica');
    }
  }

  check(): readonly Violation[] {
    return this.#history.violations;
  }

  #compare(context: Context, topic: string): Promise<ReadonlyMap<string, SeenRecord[]>> {
    return compareWithScan(
      { ...connectionOf(`last-${topic}`, context), requestTimeoutMs: 30_000 },
      topic,
      this.#history,
    );
  }
}

async function configure(context: Context, topic: string, values: Readonly<Record<string, string>>): Promise<void> {
  const admin = new Admin(connectionOf(`configs-${topic}`, context));
  const changes = Object.entries(values).map(([name, value]) => ({ name, value, operation: 'set' as const }));
  const isSet = (): Promise<boolean> =>
    admin.alterConfigs({ type: 'topic', name: topic }, changes).then(
      () => true,
      () => false,
    );
  while (!(await isSet())) await new Promise<void>((resolve) => void context.timers.after(100, resolve));
  await admin.close();
}
