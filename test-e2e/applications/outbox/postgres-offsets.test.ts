/**
 * The sample of the delivery guide that stores offsets in PostgreSQL, with a real server. The ledger must equal the input after killed
 * instances, a crash of the database, two instances that own the same partitions, and a database that returns to an earlier state.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Producer } from '@ottla/producer';
import { transformSync } from 'esbuild';
import { expect } from 'vitest';
import { endWithUs, gatherOutput } from '../../support/node-process.ts';
import { root } from '../../support/processes.ts';
import { findPostgres, Postgres } from '../../support/programs/postgres.ts';
import { withConnectOptions } from '../../support/sample-options.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';

const topic = 'payments';
const partitions = [0, 1, 2];
const paymentsPerStep = 900;
/** Then the run ends, because something hangs. */
const hangMsMax = 120_000;

/** A batch waits at its 50th row while the ledger has more rows than `hold` names. `batches` has the end of each batch of each instance. */
const probes = `
  create table hold (above bigint);
  create function hold() returns trigger language plpgsql as $$ begin
    if set_config('probe.rows', concat(current_setting('probe.rows', true), '.'), true) = repeat('.', 50) then
      while (select count(*) from ledger) > (select above from hold) loop perform pg_sleep(0.05); end loop;
    end if;
    return new;
  end $$;
  create trigger hold before insert on ledger for each row execute function hold();
  create table batches (instance text, part int, next bigint);
  create function note() returns trigger language plpgsql as $$ begin
    insert into batches values (current_setting('application_name'), new.part, new.next);
    return new;
  end $$;
  create trigger note after update on offsets for each row execute function note();`;
const heldBatches = "pg_stat_activity where wait_event = 'PgSleep'";
const sharedBatches = `(select from batches where instance in ('first', 'second')
  group by part, next having count(distinct instance) = 2) as shared`;

test('the ledger equals the input after crashes, two owners, and the loss of its rows', async ({ need, startNode }) => {
  const programs = need(findPostgres());
  const node = await startNode();
  const postgres = await Postgres.started(programs);
  const ledger = new Ledger(postgres, node.bootstrap());
  try {
    await node.admin.createTopics([{ name: topic, partitions: partitions.length }]);
    const guide = readFileSync(`${root}docs/guides/delivery-guarantees.md`, 'utf8');
    await postgres.query(/```sql\n(.*?)```/s.exec(guide)?.[1] ?? '');
    await postgres.query(probes);
    await runSteps(postgres, ledger);
  } finally {
    await ledger.close();
    await postgres.close();
  }
});

/** Each new group owns all partitions at once, as a member does that has not noticed a rebalance. */
async function runSteps(postgres: Postgres, ledger: Ledger): Promise<void> {
  for (const fault of ['instance', 'database', 'instance']) {
    await ledger.pay();
    // So the instance commits a batch first.
    await postgres.query('insert into hold select count(*) + 50 from ledger');
    const instance = ledger.start(`before-${ledger.paid}`);
    await ledger.until('the instance is in the middle of a batch', async () => (await ledger.count(heldBatches)) > 0);
    if (fault === 'database') await postgres.crash().then(() => postgres.start());
    await end(instance, 'SIGKILL');
    await postgres.query('delete from hold');
    await ledger.until('the batch has ended', async () => (await ledger.count(heldBatches)) === 0);
    console.log(`  the ${fault} crashed at ${await ledger.count()} of ${ledger.paid} payments`);
  }
  const rivals = [ledger.start('first'), ledger.start('second')];
  await ledger.until('both rivals have processed the same batches', async () => {
    await ledger.pay().then(() => ledger.untilComplete());
    return (await ledger.count(sharedBatches)) >= 2 * partitions.length;
  });
  const lived = await Promise.all(rivals.map((rival) => end(rival, 'SIGTERM')));
  await ledger.expectExact('after crashes and two owners');
  expect.soft(lived, 'no rival has ended by itself').toEqual([true, true]);

  // Both groups have committed offsets that are ahead of the database now.
  await postgres.query('truncate ledger, offsets');
  ledger.start('first');
  await ledger.untilComplete();
  await ledger.expectExact('after the loss of its rows');
}

/** Resolves with whether it was running. */
async function end(instance: ChildProcess, signal: NodeJS.Signals): Promise<boolean> {
  if (!instance.kill(signal)) return false;
  await once(instance, 'exit');
  return true;
}

/** The input, the instances of the sample, and their table. */
class Ledger {
  paid = 0;
  readonly #postgres: Postgres;
  readonly #grpc: string;
  readonly #producer: Producer;
  readonly #instances = new Map<ChildProcess, () => string>();

  constructor(postgres: Postgres, grpc: string) {
    this.#postgres = postgres;
    this.#grpc = grpc;
    this.#producer = new Producer({ bootstrapServers: grpc });
  }

  async pay(): Promise<void> {
    const numbers = Array.from({ length: paymentsPerStep }, (_, at) => this.paid + at);
    await this.#producer.sendMany(numbers.map((n) => ({ topic, partition: n % partitions.length, value: String(n) })));
    this.paid += paymentsPerStep;
  }

  start(group: string): ChildProcess {
    const sample = readFileSync(`${root}examples/guides/postgres-offsets.ts`, 'utf8');
    const here = withConnectOptions(sample, { bootstrapServers: this.#grpc }).replace(
      "groupId: 'ledger'",
      `groupId: '${group}'`,
    );
    const file = `${root}.cache/compiled/postgres-offsets-${group}.mjs`;
    mkdirSync(`${root}.cache/compiled`, { recursive: true });
    writeFileSync(file, transformSync(here, { loader: 'ts', target: 'node26' }).code);
    const instance = spawn(process.execPath, [file], {
      env: { ...process.env, ...this.#postgres.env, PGAPPNAME: group },
    });
    endWithUs(instance);
    this.#instances.set(instance, gatherOutput(instance));
    return instance;
  }

  async count(rows = 'ledger'): Promise<number> {
    const [row] = await this.#postgres.query<{ count: string }>(`select count(*) from ${rows}`);
    return Number(row?.count);
  }

  async until(sentence: string, condition: () => Promise<boolean>): Promise<void> {
    try {
      await until(sentence, () => sleep(30).then(condition), hangMsMax);
    } catch (error) {
      for (const printed of this.#instances.values()) console.error(printed());
      throw error;
    }
  }

  untilComplete(): Promise<void> {
    return this.until(`the ledger has ${this.paid} payments`, async () => (await this.count()) >= this.paid);
  }

  async expectExact(when: string): Promise<void> {
    const rows = await this.#postgres.query<{ payment: string }>('select payment from ledger order by id');
    console.log(`  ${when}, the ledger has ${rows.length} of ${this.paid} payments`);
    for (const partition of partitions) {
      const booked = rows.map(({ payment }) => Number(payment)).filter((n) => n % partitions.length === partition);
      const paid = Array.from({ length: this.paid / partitions.length }, (_, at) => at * partitions.length + partition);
      expect.soft(booked, `partition ${partition} ${when}`).toEqual(paid);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.#producer.close(), ...[...this.#instances.keys()].map((one) => end(one, 'SIGKILL'))]);
  }
}
