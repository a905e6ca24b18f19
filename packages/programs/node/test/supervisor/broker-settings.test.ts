import { expect, test } from 'vitest';
import { startNode } from '../../src/launch/start-node.ts';
import { NodeNames } from '../../src/security/peer-identity.ts';
import type { NodeSettings } from '../../src/settings/node-settings.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';
import { openPorts } from '../../src/settings/security.ts';
import { brokerCount } from '../../src/supervisor/broker-count.ts';
import { brokerSource, checkLayout, type HostLayout } from '../../src/supervisor/broker-settings.ts';

type Texts = Record<string, string>;
const mebibyte = 2 ** 20;
const gibibyte = 2 ** 30;

const settingsOf = (texts: Texts): NodeSettings =>
  resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);

function fourBrokers(texts: Texts, containerBytes = 0): HostLayout {
  const settings = settingsOf(texts);
  const memory = { containerBytes, machineBytes: 64 * gibibyte, heapBytes: 4 * gibibyte };
  return { settings, firstId: settings.nodeId ?? 1, clusterId: 'c', indexes: [0, 1, 2, 3], memory, freePeerPorts: [] };
}

const textsOf = (layout: HostLayout, index: number): Texts => Object.fromEntries(brokerSource(layout, index).texts);

test('a further broker has its own id, ports and directories, the certificate of the first one, and no vote', () => {
  const layout = fourBrokers({
    'node.id': '12',
    'cluster.id': 'c',
    'metadata.nodes': '10@a:9094',
    'metadata.standby': 'true',
    'data.dir': '/data',
    'log.journal.dir': '/journal',
    listeners: 'INTERNAL://:9092,EXTERNAL://[::1]:19092',
    'advertised.listeners': 'EXTERNAL://machine-7:31092',
    'security.protocol': 'SSL',
    'ssl.keystore.location': '/node-{node.id}.pem',
    'ssl.truststore.location': '/ca.pem',
  });

  checkLayout(layout);

  expect(textsOf(layout, 0)).toMatchObject({ 'node.id': '12', 'data.dir': '/data', 'metadata.standby': 'true' });
  expect(textsOf(layout, 2)).toMatchObject({
    'node.id': '200012',
    'broker.host.id': '12',
    roles: 'broker',
    'metadata.nodes': '12@127.0.0.1:9094',
    'data.dir': '/data/brokers/2',
    'log.journal.dir': '/journal/brokers/2',
    'grpc.port': '9113',
    'peer.port': '9114',
    listeners: 'INTERNAL://:9112,EXTERNAL://[::1]:19112',
    'advertised.listeners': 'EXTERNAL://machine-7:31112',
    'ssl.keystore.location': '/node-12.pem',
  });
});

test('a certificate is valid for the brokers of its own host only', () => {
  const names = new NodeNames('node-{node.id}');
  const ids = [1, 2, 100_001, 100_002, 3_100_001, 3_200_001];

  expect(ids.filter((id) => names.covers(['node-1'], id))).toEqual([1, 100_001, 3_100_001]);
  expect(ids.filter((id) => names.covers(['node-100001'], id))).toEqual([100_001]);
});

test('a host that is a cluster of its own opens no peer port to other machines', () => {
  const layout = fourBrokers({ host: '0.0.0.0', 'advertised.host': 'a', 'security.protocol': 'SASL_PLAINTEXT' });

  for (const index of layout.indexes) expect(openPorts(settingsOf(textsOf(layout, index)))).toEqual([]);
});

test('memory and the rate of scrubbing are divided, and the reserve of the volume stays whole', () => {
  const given = { 'memory.max.bytes': '4GiB', 'remote.cache.bytes': '1GiB', 'log.min.free.bytes': '1000' };

  expect(textsOf(fourBrokers(given), 1)).toMatchObject({
    'memory.max.bytes': String(gibibyte),
    'remote.cache.bytes': String(256 * mebibyte),
    'log.scrub.bytes.per.second': String(2 * mebibyte),
    'log.min.free.bytes': '1000',
  });
  expect(textsOf(fourBrokers({}), 0)['memory.max.bytes']).toBe(String(512 * mebibyte));
  expect(textsOf(fourBrokers({}, gibibyte), 0)['memory.max.bytes']).toBe(String(192 * mebibyte));
  expect(() => checkLayout(fourBrokers({}, 512 * mebibyte))).toThrow('need at least 768 MiB');
});

test.each<[Texts, string]>([
  [{ 'brokers.port.step': '1' }, 'broker 1 and broker 100001 would both have 127.0.0.1:9093'],
  [{ 'http.port': '9112' }, 'the HTTP listener and broker 200001'],
  [{ 'advertised.port': '9103' }, 'would both have 127.0.0.1:9103'],
  [{ 'kafka.port': '65530' }, 'would have the port 65540'],
  [{ host: '0.0.0.0' }, 'set advertised.host'],
  [{ 'node.id': '100000' }, 'a lower id'],
  [{ 'memory.max.bytes': '128MiB' }, 'at least 256 MiB'],
  [{ brokers: '0' }, 'from 1 to 32, or auto'],
  [{ brokers: '2.5' }, 'from 1 to 32, or auto'],
  [{ brokers: '2', roles: 'metadata' }, 'only the role metadata'],
])('%o is refused', (texts, sentence) => {
  expect(() => checkLayout(fourBrokers(texts))).toThrow(sentence);
});

test('a node in a program does not ignore the number of brokers', async () => {
  await expect(startNode({ memory: true, settings: { brokers: 2 } })).rejects.toThrow('use startCluster');
});

test.each([
  [16, 64, [], 8],
  [16, 3, [], 3],
  [0.5, 0.5, [], 1],
  [256, 512, [], 32],
  [2, 64, [1, 2, 3], 4],
])('auto with %d cores, %d GiB and the further brokers %j is %d', (cores, gibibytes, staying, count) => {
  expect(brokerCount(settingsOf({ brokers: 'auto' }), { cores, systemBytes: gibibytes * gibibyte }, staying)).toBe(
    count,
  );
});
