/**
 * Misbehaving clients at the connections of a real node: idle, silent and slow ones, and many at once. The fuzzers test
 * invalid bytes. An honest client runs at the same time as each of them, and the effects on it and on the node are
 * reported. FAULT-138, FAULT-145, FAULT-163, FAULT-164, FAULT-165.
 */

import { expect } from 'vitest';
import { slowness } from '../../support/machine-speed.ts';
import { findProcessFiles } from '../../support/requirements.ts';
import { sized } from '../../support/settings.ts';
import { expectWithin, test } from '../../support/test.ts';
import { churn, idle, silentInFrame } from './connections.ts';
import { shutdown } from './shutdown.ts';
import { neverRead, slowWriters } from './slow.ts';
import { type Stage, startStage } from './stage.ts';

const idleConnections = 10_000;
const churnSeconds = sized(5);
/**
 * The limit for the time that the node computes without a break, at p99.9. The total delay also depends on other
 * processes on the machine.
 */
const loopDelayMsMax = 50;
/** The limit for an honest client's round of produce and fetch, at the 99th percentile. */
const roundMsMax = 1000;

test('silent, idle, short and slow connections cost little, and an honest client is served', async ({ need }) => {
  need(findProcessFiles());
  const factor = await slowness();
  await using stage = await startStage();

  // The node waits 30 s before it closes these, so the other clients come meanwhile.
  const expectClosedInTime = await silentInFrame(stage);
  await beside(stage, factor, 'idle', () => idle(stage, idleConnections));
  await beside(stage, factor, 'churn', () => churn(stage, churnSeconds));
  await beside(stage, factor, 'slow writers', () => slowWriters(stage, churnSeconds * 2));
  await expectClosedInTime();

  expectShortTurns(stage, factor, 'connections');
  await stage.expectCleanEnd();
});

test('clients that never read cost bounded memory, and an honest client is served', async ({ need }) => {
  need(findProcessFiles());
  const factor = await slowness();
  await using stage = await startStage();

  await beside(stage, factor, 'never reading', () => neverRead(stage));

  expectShortTurns(stage, factor, 'slow readers');
  await stage.expectCleanEnd();
});

test('a node that stops completes the requests in flight, and closes all connections', async ({ need }) => {
  need(findProcessFiles());
  await using stage = await startStage();

  await shutdown(stage);

  await stage.expectCleanEnd();
});

/** Runs a scenario and an honest client at the same time. `factor` extends the time limits on a slow machine. */
async function beside(stage: Stage, factor: number, name: string, attack: () => Promise<void>): Promise<void> {
  const probe = await stage.probe();
  await attack();
  const { rounds, p50, p99, max } = await probe.stop();
  const figures = `p50 ${p50.toFixed(1)} p99 ${p99.toFixed(1)} max ${max.toFixed(0)} ms`;
  console.log(`beside ${name}: an honest client had ${rounds} rounds of produce and fetch, ${figures}`);
  expect.soft(rounds, `the rounds of the honest client beside ${name}`).toBeGreaterThan(0);
  expectWithin(`beside ${name}, a round (p99)`, p99, roundMsMax * factor);
}

function expectShortTurns(stage: Stage, factor: number, name: string): void {
  const { late, own } = stage.loopDelay();
  const noise = stage.noise();
  const figures = ({ p99, p999, max }: typeof late): string =>
    `p99 ${p99.toFixed(1)} p99.9 ${p999.toFixed(1)} max ${max.toFixed(0)} ms`;
  console.log(`event loop beside ${name}: computing ${figures(own)}; late ${figures(late)}`);
  console.log(`  an idle process beside it: late ${figures(noise.late)}; before it ${figures(stage.noiseBefore.late)}`);
  expectWithin(`beside ${name}, a turn of the event loop (p99.9)`, own.p999, loopDelayMsMax * factor);
}
