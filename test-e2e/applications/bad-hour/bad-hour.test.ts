/** The shop of `examples/` under live traffic, with a fault every few minutes. `OTTLA_E2E_MINUTES=60` runs the whole hour. */
import { expect } from 'vitest';
import { findPostgres } from '../../support/programs/postgres.ts';
import { findProcessFiles } from '../../support/requirements.ts';
import { minutes, sized } from '../../support/settings.ts';
import { test } from '../../support/test.ts';
import { sleep, until } from '../../support/wait.ts';
import { settleAccounts } from './accounts.ts';
import { Buyers } from './buyers.ts';
import { faultsOf } from './faults.ts';
import { type Stage, setUpStage } from './stage.ts';
import { clock, judgeDelays, judgeLogs, judgeResources, type Outage, spansOf } from './verdicts.ts';
import { Watch } from './watch.ts';

const durationMs = minutes * 60_000;
const ordersPerSecond = sized(20);
const timeout = durationMs + 1_800_000;

test('every order survives the faults', { timeout }, async ({ need, folder, startCluster }) => {
  need(findProcessFiles());
  const closers: (() => unknown)[] = [];
  const ended = new AbortController();
  let watch: Watch | undefined;
  try {
    const stage = await setUpStage({ folder, startCluster }, need(findPostgres()), (close) => closers.push(close));
    watch = new Watch(stage);
    await runAndJudge(stage, watch, ended.signal);
  } catch (error) {
    for (const { source, text } of watch?.warnings().slice(-100) ?? []) console.log(`${source}: ${text}`);
    throw error;
  } finally {
    ended.abort();
    for (const close of closers.reverse()) await close();
  }
});

async function runAndJudge(stage: Stage, watch: Watch, ended: AbortSignal): Promise<void> {
  const { postgres, shops, connect } = stage;
  const services = [...shops, connect];
  const isCapturing = async (): Promise<boolean> =>
    (await postgres.query('select from pg_replication_slots where active')).length > 0;
  await until('the source follows the table', isCapturing, 60_000);

  void watch.run(ended);
  const startMs = Date.now();
  const buyers = new Buyers(shops);
  const closingTime = new AbortController();
  const bought = buyers.run(ordersPerSecond, AbortSignal.any([ended, closingTime.signal]));
  const waitUntil = async (dueMs: number): Promise<void> => {
    await sleep(Math.max(0, startMs + dueMs - Date.now()));
    for (const { name, pid } of services) expect(pid, `the process of ${name}`).toBeDefined();
  };
  const outages: Outage[] = [];
  for (const { name, dueMs, run } of faultsOf(stage, durationMs)) {
    await waitUntil(dueMs);
    const beganMs = Date.now();
    console.log(`  ${clock(beganMs - startMs)} after ${buyers.orders.length} orders: ${name}`);
    await run();
    outages.push({ name, beganMs, endedMs: Date.now() });
  }
  await waitUntil(durationMs);
  closingTime.abort();
  await bought;
  console.log(`  ${clock(Date.now() - startMs)} the last buyer has left`);

  const journeys = await settleAccounts(stage, buyers.orders, watch);
  judgeResources(watch, durationMs);
  for (const service of services) expect.soft(await service.stop(), `the exit of ${service.name}`).toBe('0');
  const spans = spansOf(outages, journeys, startMs);
  const failures = buyers.failedRequests.map((failure) => ({ ...failure, source: 'buyer' }));
  judgeDelays(spans, journeys);
  judgeLogs(spans, [...watch.warnings(), ...failures]);
}
