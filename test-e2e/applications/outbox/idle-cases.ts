/** An idle outbox runs few queries, and is woken by each process that adds a row. */
import { deepEqual, ok } from 'node:assert/strict';
import type { OutboxOptions } from '@ottla/client';
import type { Cases, Trial } from './stage.ts';

const monthMs = 31 * 24 * 3_600_000;
const plainInsert = `insert into ottla.outbox (topic, value, options)
  values ($1, '"plain"', '{"createsTopic":true,"timestamp":' || $2 || ',"headers":[]}')`;

export const idleCases: Cases = {
  'three idle instances run fewer than a million queries a month, and one with relay: false runs none': async (
    trial,
  ) => {
    const relay = await openInstance(trial);
    await trial.finding(/has a relay/);
    const [candidate, writer] = [await openInstance(trial), await openInstance(trial, { relay: false })];
    const instances = [relay, candidate, writer];
    for (const { add } of instances) await add('first');
    // The monitors check the table twice more after the last row.
    const polls = (): number => relay.statements.filter((text) => text.includes('bytes_before')).length;
    const untilMs = performance.now() + 15_000;
    await trial.until('the relay has backed off', () => performance.now() > untilMs);

    for (const { statements } of instances) statements.length = 0;
    const startMs = performance.now();
    await trial.until('the relay has polled four times', () => polls() >= 4);

    const count = instances.reduce((sum, { statements }) => sum + statements.length, 0);
    ok((count * monthMs) / (performance.now() - startMs) < 1_000_000, `${count} queries`);
    deepEqual(writer.statements, []);
    await trial.pool.query(plainInsert, [trial.name, Date.now()]);
    await trial.until('a row from plain SQL is published', async () => (await trial.rowCount()) === 0);
    deepEqual(trial.logged, []);
  },

  'each open outbox wakes an idle relay, also for a transaction that commits late': async (trial) => {
    const relay = await openInstance(trial, { pollInterval: '1h' });
    await trial.finding(/has a relay/);
    const candidate = await openInstance(trial, { pollInterval: '1h' });
    const writer = await openInstance(trial, { relay: false });
    // From then on, the next poll is more than two seconds away.
    const untilIdle = (): Promise<unknown> =>
      trial.until('the relay has backed off', () => performance.now() - relay.lastPollMs() > 3_000);
    const lockChecks = (): number => relay.statements.filter((text) => text.includes('pg_locks')).length;

    for (const [name, { add }] of Object.entries({ relay, candidate, writer })) {
      await untilIdle();
      const [checksBefore, startMs] = [lockChecks(), performance.now()];
      await add(name, async () => {
        await trial.until('the relay is awake', () => relay.lastPollMs() > startMs);
        ok(performance.now() - startMs < 1_500, `the ${name} has not woken the relay`);
        await trial.until('the transaction has been open for seconds', () => lockChecks() >= checksBefore + 4);
      });
      await trial.until('the row is published', async () => (await trial.rowCount()) === 0);
    }

    deepEqual(await trial.values(), ['relay', 'candidate', 'writer']);
    deepEqual(trial.logged, []);
  },
};

interface Instance {
  /** The statements that its outbox has run on the pool. */
  readonly statements: string[];
  readonly lastPollMs: () => number;
  readonly add: (data: string, beforeCommit?: () => Promise<void>) => Promise<void>;
}

async function openInstance(trial: Trial, options: Partial<OutboxOptions> = {}): Promise<Instance> {
  const statements: string[] = [];
  let lastPollMs = Infinity;
  const query: OutboxOptions['pool']['query'] = (text, values) => {
    statements.push(text);
    if (text.includes('bytes_before')) lastPollMs = performance.now();
    return trial.pool.query(text, values);
  };
  const client = await trial.connect();
  await client.outbox({ ...options, pool: { totalCount: 0, query } });
  const queue = await client.queue(trial.name, { partitions: 1 });
  return {
    statements,
    lastPollMs: () => lastPollMs,
    add: (data, beforeCommit) =>
      trial.commit(async (db) => {
        await queue.add(data, { db });
        await beforeCommit?.();
      }),
  };
}
