/** A one-node primary restarts without its volume, while its standby calls it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startNode } from '../../src/index.ts';
import { type CalledCluster, hasReplacedPrimary } from '../../src/node/standby-claim.ts';
import { Log } from '../security/tls-rig.ts';
import { freePort } from '../support/free-port.ts';

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 100 });

test.each<[string, boolean, Partial<CalledCluster>, number]>([
  ['a new node', true, {}, 5000],
  ['a cluster from before the last point', false, {}, 500],
  ['a cluster that has run for an hour', false, { ageMs: 3_600_000 }, Infinity],
  ['a restored or upgraded cluster', false, { ageMs: undefined }, 5000],
  ['a cluster whose clock was set back', false, { ageMs: -1000 }, 5000],
  ['three voters', false, { voters: 3 }, 5000],
  ['a site of another pair', false, { wasPaired: true }, 5000],
  ['a new node without giving an age', false, {}, Number.NaN],
])('a standby stops %s: %s', (_, stops, cluster, pointAgeMs) => {
  expect(hasReplacedPrimary({ ageMs: 1000, voters: 1, wasPaired: false, ...cluster }, pointAgeMs)).toBe(stops);
});

test('an empty primary stops, an older cluster at its address does not, and the advice works', async () => {
  const root = mkdtempSync(join(tmpdir(), 'ottla-claim-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const grpc = await freePort();
  const log = new Log();
  const startOn = (name: string) => startNode({ dataDir: join(root, name), ports: { grpc }, logger: log.logger });
  await using west = await startNode({ memory: true });
  await using admin = new Admin({ bootstrapServers: west.grpcBootstrap });
  const writeAndCopy = async (): Promise<number> => {
    await using producer = new Producer({ bootstrapServers: `127.0.0.1:${grpc}` });
    const { offset } = await producer.send({ topic: 'orders', partition: 0, value: 'x' });
    const nowMs = Date.now();
    await eventually(async () => expect((await admin.standby.status()).pointTakenAtMs).toBeGreaterThan(nowMs));
    return offset;
  };
  await (await startOn('older')).stop();
  const east = await startOn('volume');
  await using primary = new Admin({ bootstrapServers: east.grpcBootstrap });
  await admin.standby.pair(primary.standby, {
    primary: { servers: east.grpcBootstrap },
    standby: { servers: west.grpcBootstrap },
  });
  await writeAndCopy();
  await east.stop();

  // The call may arrive before the start is complete.
  const failure = await startOn('empty').then((node) => node.failed.finally(() => node.stop()), String);

  expect(String(failure)).toMatch(/calls this address as its primary.*ottla standby promote.*delete .*claimed/);
  await expect(startOn('empty')).rejects.toThrow(west.clusterId);
  const older = await startOn('older');
  await eventually(() => expect(log.text).toContain('standby.unknown_caller'));
  await older.stop();
  const returned = await startOn('volume');
  expect(await writeAndCopy()).toBe(1);
  await returned.stop();

  await admin.standby.promote();
  rmSync(join(root, 'empty', 'claimed'));
  await using wanted = await startOn('empty');
  await eventually(async () => expect((await admin.standby.status()).problems.join()).toContain('is not paired'));
  await using producer = new Producer({ bootstrapServers: wanted.grpcBootstrap });
  expect(await producer.send({ topic: 'new', value: 'x' })).toMatchObject({ offset: 0 });
}, 180_000);

test.each<[string, Record<string, string>]>([
  ['ACLs', { 'super.users': 'User:ANONYMOUS' }],
  ['logins on one port', { 'http.security.protocol': 'SASL_PLAINTEXT' }],
])(
  'a new node with %s keeps running, and doctor reports the caller',
  async (_, settings) => {
    const ports = { grpc: await freePort() };
    await using west = await startNode({ memory: true });
    await using standby = new Admin({ bootstrapServers: west.grpcBootstrap });
    {
      await using east = await startNode({ memory: true, ports });
      await using primary = new Admin({ bootstrapServers: east.grpcBootstrap });
      await standby.standby.pair(primary.standby, {
        primary: { servers: east.grpcBootstrap },
        standby: { servers: west.grpcBootstrap },
      });
      await eventually(async () => expect((await standby.standby.status()).pointTakenAtMs).toBeGreaterThan(0));
    }
    const log = new Log();

    await using node = await startNode({ memory: true, ports, settings, logger: log.logger });

    await Promise.race([node.failed, eventually(() => expect(log.text).toContain('standby.unknown_caller'))]);
    expect(log.text).toContain('standby.unknown_caller');
    await using admin = new Admin({ bootstrapServers: node.grpcBootstrap });
    const findings = (await admin.diagnose()).filter(({ found }) => found.includes('unverified caller'));
    expect(findings).toMatchObject([{ level: 'warning' }]);
  },
  180_000,
);
