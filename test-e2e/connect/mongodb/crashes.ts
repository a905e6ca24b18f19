/** Collection → topic → collection under continuous writes, while workers, a broker and the database are killed. Both must end equal. */
import type { AnyBulkWriteOperation, Collection } from 'mongodb';
import type { ClusterOptions, RealCluster } from '../../support/cluster/real-cluster.ts';
import { type ConnectWorker, startConnectWorker } from '../../support/connect-worker.ts';
import type { Mongodb } from '../../support/programs/mongodb.ts';
import { sleep, until } from '../../support/wait.ts';

interface Row {
  _id: number;
  version: number;
  text?: string;
}

/** With more documents, the cluster has three nodes, and there are two workers. */
const smallDocumentsMax = 10_000;
const hangMsMax = 900_000;
const shortSessions = {
  OTTLA_GROUP_CONSUMER_MIN_SESSION_TIMEOUT_MS: '1000',
  OTTLA_GROUP_CONSUMER_MIN_HEARTBEAT_INTERVAL_MS: '100',
  OTTLA_GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS: '300',
};

/** Throws if the collections differ. */
export async function copyUnderCrashes(
  server: Mongodb,
  startCluster: (options: ClusterOptions) => Promise<RealCluster>,
  documents: number,
): Promise<void> {
  const isSmall = documents <= smallDocumentsMax;
  await server.client.db('admin').command({ replSetResizeOplog: 1, size: 4_000 });
  if (!isSmall) await server.client.db('admin').command({ setParameter: 1, syncdelay: 60 });
  const [from, to] = ['shop', 'copy'].map((name) => server.client.db(name).collection<Row>('rows')) as [
    Collection<Row>,
    Collection<Row>,
  ];
  const cluster = await startCluster({ nodes: isSmall ? 1 : 3, withoutProxies: true, env: shortSessions });
  const workers: ConnectWorker[] = [];
  const addWorker = async (): Promise<void> =>
    void workers.push(
      await startConnectWorker({
        grpc: cluster.bootstrap(),
        env: { CONNECT_MONGODB: server.uri },
        flags: ['--session-timeout', isSmall ? '3s' : '10s'],
      }),
    );
  const writer = new Writer(from, documents);
  const startMs = performance.now();
  const step = (name: string): void =>
    console.log(`    ${((performance.now() - startMs) / 1000).toFixed(0)} s, ${writer.count} writes: ${name}`);
  const warnings = (): string => workers.map((one) => one.output().match(/warn/gi)?.length ?? 0).join(' and ');
  const report = (count: number): void => step(`about ${count} documents are copied; ${warnings()} warnings`);
  // The count fails while the database is down.
  const progress = setInterval(() => void to.estimatedDocumentCount().then(report, () => undefined), 15_000);
  try {
    await Promise.all([writer.fill(), addWorker(), isSmall || addWorker()]);
    const writing = writer.run();
    await createConnectors(workers[0]!, isSmall);
    const copied = (share: number): Promise<unknown> =>
      until(
        `${share} of the documents are copied`,
        async () => {
          await sleep(isSmall ? 0 : 200);
          return (await to.estimatedDocumentCount()) > share * documents;
        },
        isSmall ? 120_000 : hangMsMax,
      );
    const caughtUp = async (): Promise<void> => {
      const { insertedId } = await from.insertOne({ _id: writer.markerId(), version: 0 });
      await until(
        'a new document is copied',
        async () => (await to.findOne({ _id: insertedId })) !== null,
        isSmall ? 120_000 : hangMsMax,
      );
    };
    await copied(0);
    step('killing a worker');
    await workers.shift()?.kill();
    await addWorker();
    await copied(0.3);
    step('killing a broker');
    await cluster.kill(cluster.members[0]!);
    await cluster.start(cluster.members[0]!);
    await copied(0.6);
    await caughtUp();
    step('killing the database');
    await server.kill();
    await server.start();
    await caughtUp();
    if (!isSmall) {
      step('killing all workers');
      for (const worker of workers.splice(0)) await worker.kill();
      await addWorker();
      await caughtUp();
    }
    writer.stop();
    await writing;
    await caughtUp();
    await expectEqual(server, isSmall);
    step(`${await to.countDocuments()} documents are equal, and a worker has ${workers[0]!.residentBytes() >> 20} MiB`);
  } catch (error) {
    for (const worker of workers) console.error(worker.output().slice(-3_000));
    throw error;
  } finally {
    clearInterval(progress);
    writer.stop();
    await Promise.all(workers.map((worker) => worker.kill()));
  }
}

async function createConnectors(worker: ConnectWorker, isSmall: boolean): Promise<void> {
  const uri = `\${env:CONNECT_MONGODB}`;
  // With its schema, each event has kilobytes.
  const lean = { 'key.converter.schemas.enable': 'false', 'value.converter.schemas.enable': 'false' };
  const shared = { 'errors.retry.delay.max.ms': '500', ...(!isSmall && lean) };
  await worker.put('out', {
    ...{ ...shared, 'connector.class': 'mongodb-sink', topics: 'm.shop.rows', 'tasks.max': isSmall ? '1' : '2' },
    ...{ 'connection.uri': uri, database: 'copy', collection: 'rows' },
  });
  await worker.put('in', {
    ...{
      ...shared,
      'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
      'mongodb.connection.string': uri,
    },
    ...{ 'topic.prefix': 'm', 'collection.include.list': 'shop.rows', 'topic.creation.default.partitions': '3' },
    ...(isSmall && { 'max.batch.size': '50' }),
  });
}

async function expectEqual({ client }: Mongodb, isSmall: boolean): Promise<void> {
  const hashOf = async (name: string): Promise<unknown> =>
    (await client.db(name).command({ dbHash: 1, collections: ['rows'] }))['collections'].rows;
  const wanted = await hashOf('shop');
  await until(
    'the collections have the same hash',
    async () => {
      await sleep(isSmall ? 50 : 2_000);
      return (await hashOf('copy')) === wanted;
    },
    isSmall ? 120_000 : hangMsMax,
  );
}

class Writer {
  count = 0;
  readonly #rows: Collection<Row>;
  readonly #documents: number;
  #isStopped = false;
  #random = 1;
  #markers = 0;

  constructor(rows: Collection<Row>, documents: number) {
    this.#rows = rows;
    this.#documents = documents;
  }

  async fill(): Promise<void> {
    for (let start = 0; start < this.#documents; start += 10_000) {
      const length = Math.min(10_000, this.#documents - start);
      await this.#rows.insertMany(
        Array.from({ length }, (_, index) => ({ _id: start + index, version: 0, text: `row ${start + index}` })),
      );
    }
  }

  /** An id that no other write uses. */
  markerId(): number {
    return -++this.#markers;
  }

  async run(): Promise<void> {
    while (!this.#isStopped) {
      const writes = Array.from({ length: 10 }, () => this.#next());
      // A write fails while the database is down. The collection has the truth either way.
      await this.#rows.bulkWrite(writes, { ordered: false }).then(
        () => (this.count += writes.length),
        () => undefined,
      );
      await sleep(50);
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Every other write is for one of a few hot documents. */
  #next(): AnyBulkWriteOperation<Row> {
    const below = (bound: number): number => (this.#random = (this.#random * 48_271) % 2_147_483_647) % bound;
    const filter = { _id: below(below(2) === 0 ? 20 : this.#documents + 500) };
    const kind = below(6);
    if (kind === 0) return { deleteOne: { filter } };
    if (kind === 1) return { replaceOne: { filter, replacement: { version: below(1_000) }, upsert: true } };
    return { updateOne: { filter, update: { $inc: { version: 1 } }, upsert: true } };
  }
}
