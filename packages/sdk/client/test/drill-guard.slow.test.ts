import { Admin } from '@ottla/admin';
import { Coordination } from '@ottla/coordination';
import { startCluster } from '@ottla/node';
import { expect, onTestFinished, test } from 'vitest';
import { DrillGuard } from '../src/outbox/drill-guard.ts';

const production = { id: 'a1', name: 'shop.ottla', server: '1' };
const own = { id: 'b2', name: 'test.ottla', server: '1' };

test('a node of a standby admits no relay and lifts no refusal, until its site is the primary', async () => {
  await using eastCluster = await startCluster({ brokers: 1 });
  await using westCluster = await startCluster({ brokers: 1 });
  const east = { bootstrapServers: eastCluster.grpcBootstrap };
  const west = { bootstrapServers: westCluster.grpcBootstrap };
  await using eastAdmin = new Admin(east);
  await using westAdmin = new Admin(west);
  await using eastKeys = new Coordination(east);
  await using westKeys = new Coordination(west);
  const [real, guard, rehearsal] = [new DrillGuard(east), new DrillGuard(west), new DrillGuard(west)];
  for (const one of [real, guard, rehearsal]) onTestFinished(() => one.close());
  await real.admitRelay(eastKeys, production);
  const { standby } = westAdmin;
  await standby.pair(eastAdmin.standby, {
    primary: { servers: east.bootstrapServers },
    standby: { servers: west.bootstrapServers },
  });
  await expect.poll(async () => (await standby.status()).pointTakenAtMs, { timeout: 60_000 }).toBeDefined();
  const insert = (): void => guard.throwIfRefused();

  // As with a node that has not heard of the drill: it reports a standby, while the keys can be written.
  await expect(guard.admitRelay(eastKeys, production)).rejects.toThrow(/belong to a standby/);
  expect(insert).not.toThrow();
  await standby.startDrill();
  expect(await rehearsal.protects(westKeys, own)).toBe(false);
  expect(await guard.protects(westKeys, production)).toBe(true);
  expect(await guard.protects(westKeys, { ...production, id: 'c3', server: '2' })).toBe(true);
  await standby.endDrill();
  await guard.protects(westKeys, production);
  expect(insert).toThrow(/in a drill/);
  await rehearsal.protects(westKeys, own);
  expect(() => rehearsal.throwIfRefused()).toThrow(/drill that has ended/);
  await expect.poll(() => standby.startDrill()).toBeDefined();
  await rehearsal.checkForEnd();
  expect(() => rehearsal.throwIfRefused()).toThrow(/drill that has ended/);
  await rehearsal.checkAgainIfEnded(westKeys, own);
  expect(() => rehearsal.throwIfRefused()).not.toThrow();
  await standby.endDrill();
  await standby.switchOver();
  await guard.admitRelay(westKeys, production);
  expect(insert).not.toThrow();
});

test('a drill is noticed without its keys, and its end without one of its nodes', async () => {
  await using eastCluster = await startCluster({ brokers: 1 });
  await using westCluster = await startCluster({ brokers: 3 });
  const west = { bootstrapServers: westCluster.grpcBootstrap };
  await using eastAdmin = new Admin({ bootstrapServers: eastCluster.grpcBootstrap });
  await using westAdmin = new Admin(west);
  await using keys = new Coordination(west);
  const closedKeys = new Coordination(west);
  await closedKeys.close();
  const { standby } = westAdmin;
  await standby.pair(eastAdmin.standby, {
    primary: { servers: eastCluster.grpcBootstrap },
    standby: { servers: west.bootstrapServers },
  });
  await expect.poll(async () => (await standby.status()).pointTakenAtMs, { timeout: 60_000 }).toBeDefined();
  // Each node is the last one for some guard.
  const guards = west.bootstrapServers
    .split(',')
    .map((_, index, all) => new DrillGuard({ bootstrapServers: [...all.slice(index), ...all.slice(0, index)] }));
  for (const one of guards) onTestFinished(() => one.close());
  const refusal = async (guard: DrillGuard): Promise<unknown> =>
    guard
      .checkForEnd()
      .then(() => guard.throwIfRefused())
      .catch(String);
  await standby.startDrill();

  for (const guard of guards) {
    await expect(guard.protects(closedKeys, own)).rejects.toThrow(/closed/);
    expect(await refusal(guard)).toMatch(/not yet known/);
    expect(await guard.protects(keys, own)).toBe(false);
    expect(await refusal(guard)).toBeUndefined();
  }
  await standby.endDrill();
  await westCluster.kill(2);
  for (const guard of guards) await expect.poll(() => refusal(guard)).toMatch(/drill that has ended/);
});
