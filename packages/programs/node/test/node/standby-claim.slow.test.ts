/** A one-node primary restarts without its volume, while its standby calls it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { type CalledCluster, hasReplacedPrimary } from '../../src/node/standby-claim.ts';
import { Log } from '../security/tls-rig.ts';
import { freePort } from '../support/free-port.ts';

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 100 });

/** The call may arrive before the start is complete. */
const failureOf = (start: Promise<Node>): Promise<string> =>
  start.then((node) => node.failed.finally(() => node.stop())).then(String, String);

test.each<[string, boolean, Partial<CalledCluster>, boolean]>([
  ['a new node', true, {}, true],
  ['a protected node', false, { isProtected: true }, true],
  ['a restored or upgraded cluster', false, { isFounder: false }, true],
  ['three voters', false, { voters: 3 }, true],
  ['a site of another pair', false, { wasPaired: true }, true],
  ['a node at an address of a larger primary', false, {}, false],
])('a standby stops %s: %s', (_, stops, cluster, wasOneNode) => {
  const fresh = { isFounder: true, voters: 1, wasPaired: false, isProtected: false };

  expect(hasReplacedPrimary({ ...fresh, ...cluster }, wasOneNode)).toBe(stops);
});

test('an empty primary and an older cluster at its address stop, and the advice works', async () => {
  const root = mkdtempSync(join(tmpdir(), 'ottla-claim-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const grpc = await freePort();
  const startOn = (name: string) => startNode({ dataDir: join(root, name), ports: { grpc } });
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

  const failure = await failureOf(startOn('empty'));

  expect(failure).toMatch(/calls this address as its primary.*ottla standby promote.*delete .*claimed/);
  await expect(startOn('empty')).rejects.toThrow(west.clusterId);
  expect(await failureOf(startOn('older'))).toContain('another --grpc-port');
  rmSync(join(root, 'older', 'claimed'));
  await (await startNode({ dataDir: join(root, 'older') })).stop();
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

test('doctor warns a protected one-node primary in advance, and the advice works', async () => {
  const root = mkdtempSync(join(tmpdir(), 'ottla-claim-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const ports = { grpc: await freePort() };
  const startOn = (name: string, more = {}) =>
    startNode({ dataDir: join(root, name), ports, settings: { 'super.users': 'User:ANONYMOUS', ...more } });
  await using west = await startNode({ memory: true, settings: { 'super.users': 'User:ANONYMOUS' } });
  await using standby = new Admin({ bootstrapServers: west.grpcBootstrap });
  await using primary = new Admin({ bootstrapServers: `127.0.0.1:${ports.grpc}` });
  const advice = async (): Promise<string> => (await primary.diagnose()).map(({ remedy }) => remedy).join();
  {
    await using east = await startOn('volume');
    expect(await advice()).not.toContain('data.dir.required');
    await standby.standby.pair(primary.standby, {
      primary: { servers: east.grpcBootstrap },
      standby: { servers: west.grpcBootstrap },
    });
    expect(await advice()).toContain('data.dir.required=true');
  }

  const required = { 'data.dir.required': 'true' };
  await expect(startOn('empty', required)).rejects.toThrow('check that its volume is mounted');
  await using _returned = await startOn('volume', required);
  expect(await advice()).not.toContain('data.dir.required');
}, 180_000);

test.each<[string, Record<string, string>, boolean]>([
  ['ACLs', { 'super.users': 'User:ANONYMOUS' }, false],
  ['logins on one port', { 'http.security.protocol': 'SASL_PLAINTEXT' }, false],
  ['an address of a two-node primary', {}, true],
])(
  'a new node with %s keeps running, and doctor reports the caller',
  async (_, settings, hasGrown) => {
    const ports = { grpc: await freePort(), peer: await freePort() };
    await using west = await startNode({ memory: true });
    await using standby = new Admin({ bootstrapServers: west.grpcBootstrap });
    {
      await using east = await startNode({ memory: true, ports });
      const joining = {
        memory: true,
        ports: { peer: await freePort() },
        settings: { join: `127.0.0.1:${ports.peer}` },
      };
      await using _second = hasGrown ? await startNode(joining) : undefined;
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
