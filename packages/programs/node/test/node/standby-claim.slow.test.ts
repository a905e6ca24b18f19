/** A one-node primary restarts without its volume, while its standby calls it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { type CalledCluster, hasReplacedPrimary } from '../../src/node/identity/standby-claim.ts';
import { Authority, Files, Log } from '../security/tls-rig.ts';
import { freePort } from '../support/free-port.ts';

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 60_000, interval: 100 });

const acls = { 'super.users': 'User:ANONYMOUS' };
const secretKey = (digit: string) => ({ 'mirror.secret.key': digit.repeat(64) });

async function nextPoint({ standby }: Admin): Promise<void> {
  const nowMs = Date.now();
  await eventually(async () => expect((await standby.status()).pointTakenAtMs).toBeGreaterThan(nowMs));
}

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

  expect(hasReplacedPrimary({ ...fresh, ...cluster }, { wasOneNode, hasProof: false })).toBe(stops);
  expect(hasReplacedPrimary({ ...fresh, ...cluster }, { wasOneNode, hasProof: true })).toBe(
    stops || cluster.isProtected === true,
  );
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
    await nextPoint(admin);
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
  const wanted = await startOn('empty');
  await eventually(async () => expect((await admin.standby.status()).problems.join()).toContain('is not paired'));
  await using producer = new Producer({ bootstrapServers: wanted.grpcBootstrap });
  expect(await producer.send({ topic: 'new', value: 'x' })).toMatchObject({ offset: 0 });
  await wanted.stop();

  await admin.standby.unpair();
  await using next = await startOn('another');
  await using nextAdmin = new Admin({ bootstrapServers: next.grpcBootstrap });
  await nextAdmin.standby.pair(admin.standby, {
    primary: { servers: west.grpcBootstrap },
    standby: { servers: next.grpcBootstrap },
  });
  await nextPoint(nextAdmin);
}, 180_000);

test('doctor warns a protected one-node primary without a key, and the advice works', async () => {
  const root = mkdtempSync(join(tmpdir(), 'ottla-claim-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const ports = { grpc: await freePort() };
  const startOn = (name: string, more = {}) =>
    startNode({ dataDir: join(root, name), ports, settings: { ...acls, ...more } });
  await using west = await startNode({ memory: true, settings: acls });
  await using standby = new Admin({ bootstrapServers: west.grpcBootstrap });
  await using primary = new Admin({ bootstrapServers: `127.0.0.1:${ports.grpc}` });
  const advice = async (): Promise<string> => (await primary.diagnose()).map(({ remedy }) => remedy).join();
  {
    await using east = await startOn('volume');
    expect(await advice()).not.toContain('mirror.secret.key');
    await standby.standby.pair(primary.standby, {
      primary: { servers: east.grpcBootstrap },
      standby: { servers: west.grpcBootstrap },
    });
    expect(await advice()).toContain('mirror.secret.key');
  }
  for (const guard of [{ 'data.dir.required': 'true' }, secretKey('a')]) {
    await using _returned = await startOn('volume', guard);
    expect(await advice()).not.toContain('mirror.secret.key');
    await nextPoint(standby);
  }

  expect(await failureOf(startOn('empty', secretKey('a')))).toContain('calls this address as its primary');

  await using _unpaired = await startOn('volume', secretKey('a'));
  await primary.standby.unpair({ force: true });
  await eventually(async () => expect(await advice()).toContain('if this node has lost its data directory'));
}, 180_000);

test.each([
  ['its certificate', {}, false],
  ['mirror.secret.key, after a renewal of its certificate', secretKey('a'), true],
])(
  'an empty primary with TLS, logins and ACLs recognizes a restarted standby by %s',
  async (_, more, isRenewed) => {
    const [files, authority] = [new Files(), await Authority.create()];
    onTestFinished(() => files.remove());
    const sasl = { mechanism: 'SCRAM-SHA-512', username: 'admin', password: 'a long first password' } as const;
    const settings = {
      ...more,
      'super.users': 'User:admin',
      'admin.password.file': files.write('password', sasl.password),
      'security.protocol': 'SASL_SSL',
      'ssl.keystore.location': files.write('node.pem', await authority.node(1)),
      'ssl.truststore.location': files.write('ca.pem', authority.pem),
    };
    const ports = { grpc: await freePort() };
    const startEast = () => startNode({ memory: true, ports, settings });
    const startWest = () => startNode({ dataDir: join(files.directory, 'west'), settings });
    {
      const tls = { ca: authority.pem };
      await using east = await startEast();
      await using west = await startWest();
      await using primary = new Admin({ bootstrapServers: east.grpcBootstrap, tls, sasl });
      await using standby = new Admin({ bootstrapServers: west.grpcBootstrap, tls, sasl });
      await standby.standby.pair(primary.standby, {
        primary: { servers: east.grpcBootstrap, tls },
        standby: { servers: west.grpcBootstrap, tls },
      });
      await nextPoint(standby);
    }
    if (isRenewed) files.write('node.pem', await authority.node(1));
    await using _west = await startWest();

    expect(await failureOf(startEast())).toContain('calls this address as its primary');
  },
  180_000,
);

test.each<[string, Record<string, string>, boolean]>([
  ['ACLs and no key', acls, false],
  ['ACLs and another key', { ...acls, ...secretKey('b') }, false],
  ['logins on one port', { 'http.security.protocol': 'SASL_PLAINTEXT' }, false],
  ['an address of a two-node primary', {}, true],
])(
  'a new node with %s keeps running, and doctor reports the caller',
  async (_, settings, hasGrown) => {
    const ports = { grpc: await freePort(), peer: await freePort() };
    await using west = await startNode({ memory: true });
    await using standby = new Admin({ bootstrapServers: west.grpcBootstrap });
    {
      await using east = await startNode({ memory: true, ports, settings: secretKey('a') });
      const joining = {
        memory: true,
        ports: { peer: await freePort() },
        settings: { ...secretKey('a'), join: `127.0.0.1:${ports.peer}` },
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
