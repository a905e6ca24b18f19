/** A node does not serve with fewer protections than it or its cluster had. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import { encodeRecords } from '@ottla/metadata-core';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { MachineNode } from '../../src/embedded/machine.ts';
import { PlannedErrors } from '../../src/embedded/planned-errors.ts';
import { createVirtualMachines } from '../../src/embedded/virtual-machines.ts';
import { resolveNodeSettings, restoreSnapshot, snapshotWriter, startNode } from '../../src/index.ts';
import { configuredProtections, missingProtections } from '../../src/settings/listener-protections.ts';
import { Files } from './tls-rig.ts';

type Texts = Record<string, string>;

const files = new Files();
afterAll(() => files.remove());

const acls = { 'super.users': 'User:ANONYMOUS' };
const settingsOf = (texts: Texts) => resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);
const listeners = (map: string): Texts => ({
  listeners: 'A://:1,B://:2,C://:3',
  'listener.security.protocol.map': map,
});
const secure = {
  'security.protocol': 'SASL_SSL',
  'ssl.keystore.location': 'n.pem',
  'ssl.truststore.location': 'ca.pem',
};
const withTokens = {
  ...secure,
  ...acls,
  'sasl.oauthbearer.jwks.endpoint.url': 'file:///keys.json',
  'sasl.oauthbearer.expected.issuer': 'issuer',
  'sasl.oauthbearer.expected.audience': 'ottla',
};
const onlyTls = { ...secure, 'security.protocol': 'SSL' };

test.each<[string, Texts, Texts]>([
  ['http.tls', secure, { ...secure, 'http.security.protocol': 'SASL_PLAINTEXT' }],
  ['peer.tls', secure, { ...secure, 'security.inter.broker.protocol': 'PLAINTEXT' }],
  ['kafka.login,kafka.tls', secure, { ...secure, ...listeners('C:PLAINTEXT') }],
  ['grpc.login,http.login,kafka.login', { ...onlyTls, 'ssl.client.auth': 'required' }, onlyTls],
  ['kafka.C.login', listeners('B:SASL_PLAINTEXT,C:SASL_PLAINTEXT'), listeners('B:SASL_PLAINTEXT')],
  ['kafka.B.login', listeners('B:SASL_PLAINTEXT'), {}],
  ['', listeners('B:SASL_PLAINTEXT'), secure],
  ['acls.groups', { ...withTokens, 'sasl.oauthbearer.groups.claim.names': 'groups' }, withTokens],
  ['acls.default-deny', acls, { ...acls, 'allow.everyone.if.no.acl.found': 'true' }],
])('a change of settings loses "%s"', (lost, before, after) => {
  const namesOf = (texts: Texts): string[] => configuredProtections(settingsOf(texts));

  expect(missingProtections(namesOf(before), namesOf(after)).join()).toBe(lost);
});

test('a secured node stays closed without its settings, also after the reset of a password', async () => {
  const dataDir = join(files.directory, 'single');
  await (await startNode({ dataDir, security: true })).stop();
  const plaintext = { 'security.allow.plaintext': true, 'super.users': 'User:admin;User:ANONYMOUS' };
  {
    await using node = await startNode({ dataDir, security: true, settings: plaintext });
    await using admin = new Admin({ bootstrapServers: node.grpcBootstrap });
    expect(await findingsOf(admin)).toEqual([expect.stringContaining('security.allow.plaintext')]);
  }

  await expect(startNode({ dataDir })).rejects.toThrow(/had before: acls.*http.login.*peer.tls.*--config/);
  await expect(startNode({ dataDir, settings: plaintext })).rejects.toThrow('kafka.login');
  await expect(startNode({ dataDir, settings: { 'security.drop.protections': 'acls' } })).rejects.toThrow('kafka.tls');
  rmSync(join(dataDir, 'protections'));
  const refusal = await startNode({ dataDir }).then(() => '', String);
  expect(refusal).toContain('its cluster requires');

  const [, name = '', value = ''] = /--set (\S+)=(\S+)$/.exec(refusal) ?? [];
  await (await startNode({ dataDir, settings: { [name]: value } })).stop();
  await (await startNode({ dataDir })).stop();
}, 60_000);

test('an upgraded cluster remembers its protections from level 13 on, without a restart', async () => {
  const dataDir = join(files.directory, 'upgraded');
  const writer = snapshotWriter({ clusterId: 'old', position: 1, savedAtMs: 0 });
  const records = encodeRecords([{ kind: 'clusterInitialised', clusterId: 'old', metadataLevel: 12 }]);
  const file = files.write('snapshot', Buffer.concat([writer.head, writer.part(records, 1), writer.end()]));
  await restoreSnapshot({ file, dataDir, nodeId: 1 });
  {
    await using node = await startNode({ dataDir, settings: acls });
    await using admin = new Admin({ bootstrapServers: node.grpcBootstrap });
    expect(existsSync(join(dataDir, 'protections'))).toBe(false);
    await admin.raiseFeatureLevels();
    await expect.poll(() => existsSync(join(dataDir, 'protections')), { timeout: 30_000 }).toBe(true);
  }

  await expect(startNode({ dataDir })).rejects.toThrow('acls');
}, 60_000);

test('a cluster requires ACLs once all its nodes enforce them, and until the operator drops them', async () => {
  const { start, findings } = virtualNodes();
  await Promise.all([start(1, acls), start(2, acls), start(3)]);
  await start(3);
  expect(await findings()).toEqual(['runs without acls, acls.default-deny, unlike node 1, 2']);

  await start(3, acls);
  expect(await findings()).toEqual([]);
  await expect(start(2)).rejects.toThrow(/it had before: acls.*super.users/);
  await start(2, acls);
  await expect(start(4, { roles: 'broker' })).rejects.toThrow('its cluster requires: acls');

  for (const id of [1, 2, 3]) await start(id, { 'security.drop.protections': 'acls' });
  expect(await findings()).toEqual(Array(3).fill(expect.stringContaining('security.drop.protections')));
  await start(4, { roles: 'broker' });
}, 60_000);

async function findingsOf(admin: Admin): Promise<string[]> {
  const findings = (await admin.examineNodes()).flatMap(({ examination }) => examination?.findings ?? []);
  return findings.filter(({ check }) => check === 'protections').map(({ found }) => found);
}

function virtualNodes() {
  const ports = { kafka: 9092, grpc: 9093, peer: 9094, http: 9095 };
  const addresses = [1, 2, 3, 4].map((id) => ({ name: `node-${id}`, host: `node-${id}`, ports }));
  const options = { addresses, isInMemory: true, logger: silentLogger, errors: new PlannedErrors() };
  const { all, clock, clientPlatform } = createVirtualMachines({}, options);
  onTestFinished(async () => {
    await Promise.all(all.map((machine) => machine.kill()));
  });
  const common = { 'cluster.id': 'shop', 'metadata.nodes': '1@node-1:9094,2@node-2:9094,3@node-3:9094' };
  const running = new Map<number, MachineNode | undefined>();
  const start = async (id: number, texts: Texts = {}): Promise<void> => {
    await running.get(id)?.stop();
    running.delete(id);
    const settings = settingsOf({ ...common, 'node.id': String(id), host: `node-${id}`, ...texts });
    running.set(id, await all[id - 1]?.start(settings, new Promise(() => undefined)));
  };
  const findings = (): Promise<string[]> => {
    const admin = new Admin({ bootstrapServers: 'node-1:9093', platform: clientPlatform });
    return clock.settle(findingsOf(admin).finally(() => admin.close()));
  };
  return { start, findings };
}
