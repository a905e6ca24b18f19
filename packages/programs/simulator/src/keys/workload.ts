/** The topics of the scenario `keys`, and the comparison of each history with a full scan, also in a restored copy. */
import { Admin } from '@ottla/admin';
import { wait } from '@ottla/base';
import type { Partition } from '@ottla/partitions';
import { VirtualObjectStore, type VirtualTime } from '@ottla/testing';
import { NodeStorage } from '@ottla/tiers';
import type { Violation } from '../checkers/violation.ts';
import type { Member } from '../cluster/cluster.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { type ClusterSwarm, fewClients } from '../cluster/swarm.ts';
import { livingStore } from '../tiers/bucket.ts';
import { Catalog } from '../workload/catalog.ts';
import type { Clients } from '../workload/clients.ts';
import { ReplicaAdministrator } from '../workload/replica-administrator.ts';
import type { Context } from '../workload/surroundings.ts';
import type { BucketOfProcess } from '../world/machine.ts';
import { connectionOf, KeyClient, KeyProducer } from './clients.ts';
import { eventsTopic, KeyHistory, statesTopic } from './history.ts';
import { type ConnectionOptions, compareWithScan, continueKeys } from './operations.ts';
import type { KeyPlant } from './plants.ts';
import { type KeyedReplica, rowsDifference } from './replica-rows.ts';

/** Each 8 records make a file of the index. */
const withIndex = {
  'key.index.enable': 'true',
  'segment.index.bytes': '128',
  'segment.ms': '1000',
  'retention.ms': '-1',
};
const configs = {
  [eventsTopic]: { ...withIndex, 'remote.storage.enable': 'true', 'local.retention.bytes': '1' },
  [statesTopic]: { ...withIndex, 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' },
};
const restoredTopic = 'restored';

export class KeysWorkload implements ClusterExtension {
  readonly topics: ReadonlyMap<string, number> = new Map([
    [eventsTopic, 2],
    [statesTopic, 1],
  ]);
  readonly #catalog = new Catalog();
  readonly #history = new KeyHistory();
  readonly #tamper: KeyPlant['tamper'];
  /** Each replica that a node has ever opened. */
  readonly #partitions: Partition[] = [];
  #members: () => readonly Member[] = () => [];

  constructor(tamper: KeyPlant['tamper']) {
    this.#tamper = tamper;
    for (const [topic, partitions] of this.topics) this.#catalog.add(topic, partitions);
  }

  /** Overrides the drawn configuration: a short run with tiering and backups, and only one default producer and consumer. */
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
      ...fewClients,
    };
  }

  /** Creates the shared object store, and collects each replica that uses it, so that the checks can reach its key index. */
  bucket(time: VirtualTime): BucketOfProcess {
    const store = new VirtualObjectStore(time.timers);
    return (platform, life) => (parts) => {
      const storage = new NodeStorage(
        { store: livingStore(store, life), platform, cacheBytes: 65_536, requestTimeoutMs: 800 },
        parts,
      );
      const tiersOf = storage.tiersOf.bind(storage);
      storage.tiersOf = (partition) => {
        this.#partitions.push(partition);
        return tiersOf(partition);
      };
      return storage;
    };
  }

  /** Switches the key index on, and starts clients that write with and without conditions, and perhaps one that moves replicas. */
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

  /** Applies the planted bug, if there is one, to each open key index. */
  inspect(): void {
    if (this.#tamper !== undefined) for (const { indexed } of this.#replicas()) this.#tamper(indexed.index);
  }

  /** Compares each key's history and index with a full scan. The second call also checks a restored copy, and deleted records. */
  async readAll(context: Context): Promise<void> {
    const { finalReads, tally } = context.history;
    this.inspect();
    await Promise.all([...this.topics.keys()].map((topic) => this.#checkTopic(context, topic, topic)));
    for (const { indexed } of this.#replicas()) {
      const { log } = indexed.partition;
      if (log.startOffset > 0) tally.add('tiered replica');
      if (log.compactedOffset > 0) tally.add('compacted replica');
      if (log.rewinds > 0) tally.add('truncated replica');
    }
    if (finalReads === 1) return;
    const admin = new Admin(longTimeoutConnection('restorer', context));
    await this.#checkRestore(context, admin);
    await this.#checkDeletion(context, admin);
    await admin.close();
  }

  check(): readonly Violation[] {
    return this.#history.violations;
  }

  /** Backs a topic up and restores it. The copy must have every record that clients have seen, and enforce conditions. */
  async #checkRestore(context: Context, admin: Admin): Promise<void> {
    const original = context.randomness.stream('restore').pick([...this.topics.keys()]);
    await admin.storage.backUp();
    await admin.storage.restoreTopic(original, { as: restoredTopic });
    await continueKeys(longTimeoutConnection('continuer', context), restoredTopic, (key) =>
      this.#history.of(original, key),
    );
    await this.#checkTopic(context, restoredTopic, original);
    context.history.tally.add('restored topic');
  }

  async #checkDeletion(context: Context, admin: Admin): Promise<void> {
    const partitions = [0, 1].map((partition) => ({ topic: eventsTopic, partition }));
    const ends = await admin.listOffsets(partitions, 'latest');
    await Promise.all(ends.map((end) => admin.deleteRecords(end, Math.floor(end.offset / 2))));
    await compareWithScan(longTimeoutConnection('deleter', context), eventsTopic, this.#history);
  }

  async #checkTopic(context: Context, topic: string, original: string): Promise<void> {
    const scanned = await compareWithScan(longTimeoutConnection(`last-${topic}`, context), topic, this.#history);
    for (const [key, records] of scanned) this.#history.of(original, key).check(records, original === statesTopic);
    const replicas = this.#replicas().filter(({ indexed }) => indexed.partition.topicName === topic);
    const partitionCount = this.topics.get(original) ?? 1;
    for (const difference of await Promise.all(replicas.map((one) => rowsDifference(one, scanned, partitionCount))))
      if (difference !== undefined) this.#history.report('key-rows', difference);
  }

  /** The replicas with a key index on the running nodes. */
  #replicas(): KeyedReplica[] {
    return this.#members().flatMap(({ machine }) =>
      this.#partitions.flatMap((partition) => machine.node?.broker.services.keys.indexes.of(partition) ?? []),
    );
  }
}

export function longTimeoutConnection(name: string, context: Context): ConnectionOptions {
  return { ...connectionOf(name, context), requestTimeoutMs: 30_000 };
}

export async function configure(
  context: Context,
  topic: string,
  values: Readonly<Record<string, string>>,
): Promise<void> {
  const admin = new Admin(connectionOf(`configs-${topic}`, context));
  const changes = Object.entries(values).map(([name, value]) => ({ name, value, operation: 'set' as const }));
  const isSet = (): Promise<boolean> =>
    admin.alterConfigs({ type: 'topic', name: topic }, changes).then(
      () => true,
      () => false,
    );
  while (!(await isSet())) await wait(context.timers, 100);
  await admin.close();
}
