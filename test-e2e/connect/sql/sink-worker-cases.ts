/** A sink on a cluster, whose topics grow, lose records, or cannot be written. */
import { deepStrictEqual, match } from 'node:assert';
import { Admin, type OffsetQuestion } from '@ottla/admin';
import { type Logger, silentLogger } from '@ottla/base';
import { checkConnector, runConnectors } from '@ottla/connect-worker';
import { type Cluster, startCluster } from '@ottla/node';
import { Producer } from '@ottla/producer';
import { checkBacklog } from '../../support/connect-memory.ts';
import { program } from '../../support/node-process.ts';
import { runToEnd } from '../../support/processes.ts';
import { until } from '../../support/wait.ts';
import { whileRunning } from './running.ts';
import type { Config } from './servers.ts';
import type { Cases, Trial } from './trial.ts';

export const sinkWorkerCases: Cases = {
  'sink: partitions that are added while it is behind leave no stale row': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    await sink.admin.createTopics([{ name: 'items', partitions: 1 }]);
    for (const partitions of [1, 2, 5]) {
      if (partitions > 1) await sink.admin.createPartitions('items', partitions);
      await sink.write('items', 600 / partitions, partitions);
    }
    await sink.write('items', 5, null);

    for (const config of [
      { 'tasks.max': '1', 'tasks.assignment': 'partitions' },
      { 'tasks.max': '3', 'tasks.assignment': 'topics' },
    ]) {
      await trial.run('drop table if exists TO.items, TO.offsets');
      await sink.run({ ...config, name: `of${config['tasks.max']}`, 'batch.size': '100' }, () =>
        sink.untilWritten(1_025),
      );
      deepStrictEqual(await trial.run('select n::int, count(*)::int from TO.items group by 1'), [{ n: 5, count: 25 }]);
    }
    deepStrictEqual(sink.warnings, []);
  },

  'sink: a backlog above the memory of the merge arrives whole and in order': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    await sink.admin.createTopics([{ name: 'items', partitions: 40 }]);
    await using producer = new Producer({ ...sink.client, compressionType: 'gzip' });
    const headers = [['padding', new Uint8Array(250_000)]] as const;
    const startMs = Date.now();
    // Each row has two versions, and the later one is in a lower partition.
    const records = Array.from({ length: 400 }, (_, n) => ({
      topic: 'items',
      partition: 39 - (n % 40),
      timestamp: startMs + n,
      key: `{"id":${n >> 1}}`,
      value: `{"n":${n % 2}}`,
      headers,
    }));
    while (records.length > 0) await producer.sendMany(records.splice(0, 40));

    await sink.run({ 'batch.size': '10' }, () => sink.untilWritten(400));

    deepStrictEqual(await trial.run('select n::int, count(*)::int from TO.items group by 1'), [{ n: 1, count: 200 }]);
  },

  'sink: four tasks with rows of 100 KB fit into 512 MiB': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());

    await checkBacklog(
      sink.client.bootstrapServers,
      { ...trial.sinkConfig('items'), 'connector.class': 'sql-sink' },
      100_000,
    );

    deepStrictEqual(await trial.run('select count(*)::int from TO.items'), [{ count: 6_000 }]);
  },

  'sink: tasks that share a topic warn when its keys move': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    await sink.admin.createTopics([{ name: 'items', partitions: 2 }]);
    await sink.write('items', 30, 1);

    await sink.run({ 'tasks.max': '2' }, async () => {
      await sink.untilWritten(30);
      deepStrictEqual(sink.warnings, []);
      await sink.admin.createPartitions('items', 3);
      await sink.write('items', 30, 2);
      await sink.untilWarned(/Set tasks.assignment to topics/);
    });
  },

  'sink: records that were deleted unread stop it, and are named once accepted': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    await sink.admin.createTopics([{ name: 'items', partitions: 1 }]);
    await sink.write('items', 10, 1);
    await sink.run({}, () => sink.untilWritten(10));
    await sink.write('items', 20, 2);
    await Promise.all(sink.admin.deleteRecordsEach([{ topic: 'items', partition: 0, beforeOffset: 25 }]));
    const loss = /lacks up to 15 records of items, partition 0, before offset 25/;

    for (let start = 0; start < 2; start++)
      match(await sink.failure(), /would lack up to 15 records of items.*ottla connect rebuild sink items/);
    await sink.untilWritten(10);
    for (const config of [{ 'on.missed.records': 'warn' }, {}])
      await sink.run(config, () => sink.untilWarned(loss).then(() => sink.untilWritten(30)));

    match(JSON.stringify(await checkConnector(sink.config, { client: sink.client })), loss);
  },

  'sink: a new one refuses a topic whose rows were deleted, until the advice is followed': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    await sink.admin.createTopics([{ name: 'items', partitions: 1 }]);
    await sink.write('items', 10, 1);
    await sink.admin.deleteRecords({ topic: 'items', partition: 0 }, 5);

    for (let start = 0; start < 2; start++) match(await sink.failure(), /new copy may lack rows.*retention.ms=-1/);

    await sink.admin.alterConfigs({ type: 'topic', name: 'items' }, [
      { operation: 'set', name: 'retention.ms', value: '-1' },
    ]);
    await sink.write('items', 10, 1);
    await sink.run({}, () => sink.untilWritten(20));
  },

  'sink: tombstones that were removed unread are named, and the advice mends the table': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    const configs = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1', 'delete.retention.ms': '0' };
    await sink.admin.createTopics([{ name: 'items', partitions: 1, configs }]);
    const rows = async (): Promise<number> => (await trial.run('select from TO.items').catch(() => [])).length;
    await sink.write('items', 10, 1);
    let end = await sink.forgetKeys(3);
    for (let start = 0; start < 2; start++) {
      await sink.write('items', 1, 2);
      await sink.run({}, () => sink.untilWritten(++end));
      deepStrictEqual(sink.warnings, []);
    }

    end = await sink.forgetKeys(5);
    const loss = /may keep deleted keys of items, partition 0/;
    for (let start = 0; start < 2; start++)
      await sink.run({}, () => sink.untilWarned(loss).then(() => sink.untilWritten(end)));

    match(JSON.stringify(await checkConnector(sink.config, { client: sink.client })), loss);
    deepStrictEqual(await rows(), 8);
    await sink.run({}, async () => {
      await sink.untilWarned(loss);
      const rebuild = ['connect', 'rebuild', 'sink', 'items', '--from-beginning', '--execute'];
      const { code, stderr } = await runToEnd([
        process.execPath,
        program,
        ...rebuild,
        '--bootstrap-server',
        sink.client.bootstrapServers,
      ]);
      deepStrictEqual(code, 0, stderr);
    });
    deepStrictEqual(await rows(), 6);
  },

  'sink: tombstones that were removed during a long first read are named': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    const configs = { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1', 'delete.retention.ms': '0' };
    await sink.admin.createTopics([{ name: 'items', partitions: 1, configs }]);
    await trial.run('create table TO.items (id int primary key, gone int not null)');
    await sink.write('items', 10, 1);
    await sink.write('items', 3, null);

    await sink.run({ 'auto.migrate': 'true' }, async () => {
      await sink.untilWarned(/The records of items wait/);
      await sink.untilTombstonesRemoved();

      await sink.untilWarned(/may keep deleted keys of items, partition 0/);
    });
  },

  'sink: a table that cannot be widened waits over a restart, and loses nothing': async (trial) => {
    await using sink = new SinkOnCluster(trial, await startCluster());
    await sink.admin.createTopics(['items', 'others'].map((name) => ({ name, partitions: 2 })));
    await trial.run(
      'create table TO.items (id int primary key, n smallint); create view TO.shown as select n from TO.items',
    );
    await sink.write('items', 30, 100_000);
    await sink.write('items', 10, 1);

    for (const round of [1, 2])
      await sink.run({ 'auto.migrate': 'true' }, async () => {
        await sink.untilWarned(/The records of items wait.*used by a view/);
        await sink.write('others', 30, round);
        await sink.untilWritten(30 * round);
        if (round === 1) return;
        await trial.run('drop view TO.shown');
        await sink.untilWritten(100);
      });

    deepStrictEqual(await trial.run('select sum(n)::int from TO.items'), [{ sum: 2_000_010 }]);
  },
};

class SinkOnCluster {
  readonly client: { readonly bootstrapServers: string };
  readonly admin: Admin;
  readonly config: Config;
  /** Those of the last run. */
  warnings: string[] = [];
  readonly #trial: Trial;
  readonly #cluster: Cluster;

  constructor(trial: Trial, cluster: Cluster) {
    this.#trial = trial;
    this.#cluster = cluster;
    this.client = { bootstrapServers: cluster.grpcBootstrap };
    this.admin = new Admin(this.client);
    this.config = {
      ...trial.sinkConfig('${topic}'),
      name: 'sink',
      'connector.class': 'sql-sink',
      'topics.regex': 'items|others',
      'offsets.table': `${trial.to}.offsets`,
      'offset.flush.interval.ms': '100',
    };
  }

  /** The records go round 30 keys. A new producer knows all partitions. */
  async write(topic: string, length: number, n: number | null): Promise<void> {
    await using producer = new Producer(this.client);
    const value = n === null ? null : JSON.stringify({ n });
    await producer.sendMany(Array.from({ length }, (_, index) => ({ topic, key: `{"id":${index % 30}}`, value })));
  }

  /** Deletes the first keys of `items`, and lets compaction remove their tombstones. Returns the end of the log. */
  async forgetKeys(count: number): Promise<number> {
    await this.write('items', count, null);
    return this.untilTombstonesRemoved();
  }

  /** Writes key 0 until compaction has removed the tombstone with which `items` ends now. Returns the end of the log. */
  async untilTombstonesRemoved(): Promise<number> {
    const offsetAt = async (at: OffsetQuestion): Promise<number> =>
      (await this.admin.listOffsets([{ topic: 'items', partition: 0 }], at))[0]?.offset ?? -1;
    const end = await offsetAt('latest');
    await until(
      'the tombstones are removed',
      async () => {
        await this.write('items', 1, 0);
        return (await offsetAt('removedTombstonesEnd')) === end;
      },
      120_000,
    );
    return offsetAt('latest');
  }

  run(config: Config, work: () => Promise<void>): Promise<void> {
    this.warnings = [];
    const warn: Logger['warn'] = (event, fields) => {
      if (event.startsWith('connect.task.')) this.warnings.push(JSON.stringify(fields));
    };
    const logger: Logger = { ...silentLogger, warn, child: () => logger };
    return whileRunning([{ ...this.config, ...config }], this.client.bootstrapServers, work, logger).catch(
      (cause: unknown) => {
        throw new Error(`${String(cause)} ${this.warnings.join()}`);
      },
    );
  }

  /** Runs the sink until it fails, and returns the error as text. */
  failure(): Promise<string> {
    const options = { client: this.client, logger: silentLogger, signal: AbortSignal.timeout(60_000) };
    return runConnectors([this.config], options).then(() => 'no failure', String);
  }

  async untilWritten(count: number): Promise<void> {
    const query = `select from TO.offsets where next_offset > 0 having sum(next_offset) = ${count}`;
    await until(
      `${count} records are written`,
      async () => (await this.#trial.run(query).catch(() => [])).length > 0,
      120_000,
    );
  }

  async untilWarned(pattern: RegExp): Promise<void> {
    await until(`a warning matches ${pattern}`, async () => pattern.test(this.warnings.join()), 120_000);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.admin.close();
    await this.#cluster.stop();
  }
}
