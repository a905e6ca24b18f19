/** One run of an engine for change capture: a snapshot, a backlog of changes, live traffic and a kill. Then its topic is checked. */
import { serdes } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import type { Engine } from '../../test-e2e/connect/sql/debezium.ts';
import { compilerSecondsOf, cpuSecondsOf, peakBytesOf } from '../../test-e2e/support/process-stat.ts';
import { atRate, columns, kill, percentileOf, rateOf, type Setup, values, withEngine } from './setup.ts';

export interface CapturePlan {
  /** Of the schema, the connector and the prefix of its topics. */
  readonly name: string;
  readonly rows: number;
  readonly liveSeconds: number;
  start(name: string): Engine;
}

export interface Capture {
  readonly snapshotRate: number;
  readonly changeRate: number;
  /** For each change of the backlog, without the compiler of a JVM. */
  readonly cpuUs: number;
  readonly peakMiB: number;
  readonly delayMs: number;
  readonly delayP99Ms: number;
  /** The CPU of the node during the live traffic, in percent of a core. */
  readonly nodePercent: number;
  readonly gapMs: number;
  /** The events that were published twice. */
  readonly repeats: number;
}

interface Event {
  readonly after: { readonly id: number; readonly note: string; readonly amount: string };
}

const liveRowsPerSecond = 100;

export async function runCapture(setup: Setup, plan: CapturePlan): Promise<Capture> {
  const { server, node } = setup;
  const { name, rows } = plan;
  // The engines copy the tables in the order of their names. The first one is the warm-up.
  const early = new Orders(setup, name, 'early', rows);
  const orders = new Orders(setup, name, 'orders', rows);
  await server.run(`create schema ${name}`);
  for (const table of [early, orders]) await table.create();
  await node.admin.createTopics([early, orders].map(({ topic }) => ({ name: topic, partitions: 1 })));
  const figures = await withEngine(plan.start(name), async (engine) => {
    await early.snapshotRate(engine);
    const snapshotRate = await orders.snapshotRate(engine);
    const follows = `select 1 from pg_stat_replication join pg_replication_slots on active_pid = pid where slot_name = '${name}'`;
    await engine.until('the engine follows the log', async () => (await server.run(follows)).length > 0);
    await early.changeRate(engine);
    const pid = engine.child.pid ?? 0;
    const workSeconds = (): number => cpuSecondsOf(pid) - compilerSecondsOf(pid);
    const before = workSeconds();
    const changeRate = await orders.changeRate(engine);
    const cpuUs = (1e6 * (workSeconds() - before)) / rows;
    const peakMiB = peakBytesOf(pid) / 2 ** 20;
    return { snapshotRate, changeRate, cpuUs, peakMiB, ...(await runLive(setup, plan, orders, engine)) };
  });
  const repeats = await orders.check();
  await server.run(`drop schema ${name} cascade`);
  await node.admin.deleteTopics([early.topic, orders.topic]);
  return { ...figures, repeats };
}

/** The delay lasts from the start of an insert to a consumer. The gap lasts from the kill to the first row that was inserted after it. */
async function runLive(
  setup: Setup,
  { name, liveSeconds, start }: CapturePlan,
  orders: Orders,
  engine: Engine,
): Promise<Pick<Capture, 'delayMs' | 'delayP99Ms' | 'nodePercent' | 'gapMs'>> {
  await using session = await setup.server.session();
  await using consumer = orders.consumerAt(await orders.count());
  const sentMs = new Map<number, number>();
  const arrivals = new Map<number, { readonly sentMs: number; readonly arrivedMs: number }>();
  let isReading = true;
  const read = async (): Promise<void> => {
    while (isReading)
      for (const { value } of await consumer.poll(100)) {
        const { id } = (JSON.parse(value ?? '') as Event).after;
        const sent = sentMs.get(id);
        if (sent !== undefined && !arrivals.has(id)) arrivals.set(id, { sentMs: sent, arrivedMs: performance.now() });
      }
  };
  const reading = read();
  const since = (ms: number) => [...arrivals.values()].filter((one) => one.sentMs > ms);
  let inserting: Promise<unknown> = Promise.resolve();
  const stop = atRate(liveRowsPerSecond, () => {
    inserting = inserting.then(() => {
      const { id, statement } = orders.nextInsert();
      sentMs.set(id, performance.now());
      return session.server.run(statement);
    });
    return inserting;
  });
  try {
    const warmMs = performance.now() + 500 * liveSeconds;
    await engine.until('the first live rows', () => since(warmMs).length > 0);
    const { pid } = setup.node.process;
    const before = { ms: performance.now(), cpuSeconds: cpuSecondsOf(pid) };
    await engine.until('the live rows', () => since(warmMs + 1_000 * liveSeconds).length > 0);
    const nodePercent = (1e5 * (cpuSecondsOf(pid) - before.cpuSeconds)) / (performance.now() - before.ms);
    const delays = since(warmMs).map((one) => one.arrivedMs - one.sentMs);
    await kill(engine);
    const killedMs = performance.now();
    const gapMs = await withEngine(start(name), async (successor) => {
      await successor.until('a row from after the kill', () => since(killedMs).length > 0);
      await stop();
      await successor.until('all live rows', () => arrivals.size === sentMs.size);
      return (since(killedMs)[0]?.arrivedMs ?? Number.NaN) - killedMs;
    });
    return { delayMs: percentileOf(delays, 50), delayP99Ms: percentileOf(delays, 99), nodePercent, gapMs };
  } finally {
    isReading = false;
    await Promise.all([stop(), reading]);
  }
}

/** A captured table. */
class Orders {
  readonly topic: string;
  readonly #setup: Setup;
  readonly #table: string;
  readonly #rows: number;
  #lastId: number;

  constructor(setup: Setup, schema: string, name: string, rows: number) {
    this.topic = `${schema}.${schema}.${name}`;
    this.#setup = setup;
    this.#table = `${schema}.${name}`;
    this.#rows = Math.ceil(rows / 2_000) * 2_000;
    this.#lastId = 1.5 * this.#rows;
  }

  async create(): Promise<void> {
    await this.#setup.server.run(`create table ${this.#table} (${columns}); ${this.#insert(1, this.#rows)}`);
  }

  snapshotRate(engine: Engine): Promise<number> {
    return rateOf(engine, this.count, 0, this.#rows);
  }

  /** Half inserts and half updates. The engine is suspended while they are written, so that it reads a backlog. */
  async changeRate(engine: Engine): Promise<number> {
    const transactions = Array.from({ length: this.#rows / 2_000 }, (_, index) => {
      const [first, last] = [index * 1_000 + 1, index * 1_000 + 1_000];
      const update = `update ${this.#table} set amount = amount + 1 where id between ${first} and ${last}`;
      return `begin; ${this.#insert(this.#rows + first, this.#rows + last)}; ${update}; commit`;
    });
    engine.child.kill('SIGSTOP');
    await this.#setup.server.run(transactions.join(';'));
    const before = await this.count();
    engine.child.kill('SIGCONT');
    return rateOf(engine, this.count, before, before + this.#rows);
  }

  /** Call it after `changeRate`. */
  nextInsert(): { readonly id: number; readonly statement: string } {
    const id = ++this.#lastId;
    return { id, statement: this.#insert(id, id) };
  }

  consumerAt(offset: number): Consumer<string | null, string | null> {
    const consumer = new Consumer({
      bootstrapServers: `127.0.0.1:${this.#setup.node.process.ports.grpc}`,
      isolationLevel: 'read_committed',
      keyDeserializer: serdes.string,
      valueDeserializer: serdes.string,
    });
    consumer.assign([{ topic: this.topic, partition: 0 }]);
    consumer.seek({ topic: this.topic, partition: 0 }, offset);
    return consumer;
  }

  /** Throws unless the last event of each row has its values in the table. Returns the number of repeated events. */
  async check(): Promise<number> {
    await using consumer = this.consumerAt(0);
    const partition = { topic: this.topic, partition: 0 };
    const [end] = await consumer.endOffsets([partition]);
    const published = new Map<number, string>();
    let eventCount = 0;
    while ((consumer.positionNow(partition) ?? 0) < (end?.offset ?? 0))
      for (const { value } of await consumer.poll(100)) {
        const { id, note, amount } = (JSON.parse(value ?? '') as Event).after;
        const cents = Buffer.from(amount, 'base64');
        published.set(id, `${note} ${cents.readIntBE(0, cents.length)}`);
        eventCount += 1;
      }
    const rows = await this.#setup.server.run(
      `select id, note || ' ' || (amount * 100)::int as text from ${this.#table}`,
    );
    const wrong = rows.filter(({ id, text }) => published.get(Number(id)) !== text);
    const repeats = eventCount - rows.length - this.#rows / 2;
    if (wrong.length > 0 || published.size !== rows.length || repeats < 0)
      throw new Error(`${this.topic} has ${eventCount} events, and differs in ${wrong.length} of ${rows.length} rows`);
    return repeats;
  }

  #insert(first: number, last: number): string {
    return `insert into ${this.#table} select ${values} from ${this.#setup.server.numbers(first, last)}`;
  }

  /** The markers of our transactions count too. They are fewer than one in a thousand records. */
  readonly count = (): Promise<number> => this.#setup.node.recordsIn(this.topic, 1);
}
