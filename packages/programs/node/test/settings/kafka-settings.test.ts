/** Settings as users of Apache Kafka bring them: `server.properties`, listeners with TLS, `KAFKA_*` variables. */
import { settingValue } from '@ottla/base';
import { clusterConfigDeclarations } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import {
  allSettings,
  configNameProblem,
  environmentSource,
  environmentWarnings,
  fileSource,
  type NodeSettings,
  resolveNodeSettings,
} from '../../src/index.ts';

async function settingsOf(
  content: string | Uint8Array,
  flags: Record<string, string> = {},
  path = 'server.properties',
): Promise<NodeSettings> {
  const file = await fileSource(path, content);
  if ('sentence' in file) throw new Error(file.sentence);
  return resolveNodeSettings([{ name: 'command line', texts: new Map(Object.entries(flags)) }, file]);
}

const kraft = `# One node with both roles
process.roles=broker,controller
node.id=4
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
num.io.threads=8
log.dirs=/var/kafka
num.partitions=6
`;

test('the file of a Kafka node applies, and its settings without a meaning are named', async () => {
  const settings = await settingsOf(`${kraft}controller.quorum.bootstrap.servers=localhost:9093`, { 'data.dir': 'd' });

  expect(settings).toMatchObject({
    nodeId: 4,
    dataDir: 'd',
    roles: ['broker', 'metadata'],
    grpcPort: 9093,
    peerPort: 9094,
  });
  expect(settings.listeners.kafka.map(({ port }) => port)).toEqual([9092]);
  expect(settingValue(settings.resolved, clusterConfigDeclarations.numPartitions)).toBe(6);
  expect(settings.warnings).toEqual([
    expect.stringMatching(/no meaning in Ottla .*: num.io.threads, log.dirs \(see data.dir\)/),
  ]);
});

test('the peer port is that of the controller listener if the voters are listed', async () => {
  const settings = await settingsOf(`${kraft}controller.quorum.voters=4@localhost:9093`, { 'data.dir': 'd' });

  expect(settings).toMatchObject({ peerPort: 9093, grpcPort: 9094 });
  expect(settings.warnings?.at(-1)).toContain('is on port 9094');
});

test.each([
  ['a byte-order mark and CRLF', '\ufeffbroker.id=7\r\n\r\ndata.dir = é \r\n', 'é'],
  ['other separators and comments', '! note\n  broker.id : 7\ndata.dir a#b', 'a#b'],
  ['a continued line', '# comment \\\nbroker.id=7\ndata.dir=a\\\n    b\\', 'ab'],
  ['escapes', 'broker.id=7\ndata.dir=C\\:\\\\d\\u00e9\\\\', 'C:\\dé\\'],
  ['a Windows path', 'broker.id=7\ndata.dir=C:\\users\\new', 'C:\\users\\new'],
  ['a repeated name', 'broker.id=7\ndata.dir=a\ndata.dir=007', '007'],
  ['a comment in Latin-1', Buffer.from('# café\nbroker.id=7\ndata.dir=a', 'latin1'), 'a'],
])('properties with %s are read', async (_, content, dataDir) => {
  expect(await settingsOf(content)).toMatchObject({ nodeId: 7, dataDir });
});

test('properties are recognised under any file name', async () => {
  expect(await settingsOf('# Kafka\nbroker.id=7', {}, 'server.properties.txt')).toMatchObject({ nodeId: 7 });
});

test.each([
  [Buffer.from('node.id=1\r\n', 'utf16le'), /is not UTF-8 text/],
  [Buffer.from('data.dir=café', 'latin1'), /save it as UTF-8/],
  ['log.dirs=/var/kafka', /log.dirs .* Set data.dir/],
  ['controller.quorum.bootstrap.servers=a:9093,b:9093', /Set metadata.nodes/],
  ['authorizer.class.name=Standard', /StandardAuthorizer/],
  ['security.inter.broker.protocol=SSL', /needs a certificate: set ssl.keystore.location/],
  ['listener.name.out.ssl.client.auth=required', /does not start as if it applied/],
  ['ssl.keystore.type=JKS', /ssl.keystore.type .*PEM/],
  ['num.partitons=3', /Did you mean num.partitions/],
  ['listeners=SSL://:9092', /needs a certificate/],
  ['listeners=PLAINTEXT://:9092,sasl_ssl://:9192', /needs a certificate/],
  ['listeners=OUT://:9092\nlistener.security.protocol.map=out: sasl_ssl', /needs a certificate/],
  ['listener.security.protocol.map=PLAINTEXT:SSL', /needs a certificate/],
  ['listeners=OUT://:9092\nlistener.security.protocol.map=OUT:TLS', /each item is <name>:<protocol>/],
  ['listeners=OUT://:9092\nlistener.security.protocol.map=OUT=SSL', /each item is <name>:<protocol>/],
  [`${kraft.replace('CONTROLLER:PLAINTEXT', 'CONTROLLER:SSL')}data.dir=d`, /needs a certificate/],
])('a node does not start with %s', async (content, message) => {
  await expect(settingsOf(content)).rejects.toThrow(message);
});

function settingsOfVariables(variables: Record<string, string>): NodeSettings {
  return resolveNodeSettings([environmentSource(variables, allSettings).source]);
}

test.each([
  'OTTLA_LISTENER_NAME_EXTERNAL_SSL_CLIENT_AUTH',
  'OTTLA_LISTENER_NAME_MY_SERVICE_SSL_CLIENT_AUTH',
  'OTTLA_SSL_CIPHER_SUITES',
  'OTTLA_SSL_CLIENTAUTH',
  'OTTLA_SASL_KERBEROS_SERVICE_NAME',
  'OTTLA_CREATE_TOPIC_POLICY_CLASS_NAME',
  'OTTLA_PRINCIPAL_BUILDER_CLASS',
])('a node does not start as if the protection %s applied', (variable) => {
  expect(() => settingsOfVariables({ [variable]: 'required' })).toThrow(`${variable} in the environment`);
});

test.each(['OTTLA_SSL_CLIENT_AUHT', 'OTTLA_LISTENER_NAME_EXTERNAL_SSL_CLIENT_AUTH'])(
  'the refusal of %s names the variable that protects',
  (variable) => {
    expect(() => settingsOfVariables({ [variable]: 'required' })).toThrow('Did you mean OTTLA_SSL_CLIENT_AUTH,');
  },
);

test('variables are translated like a file, and those of clients and of Kubernetes are no protections', () => {
  const variables = { OTTLA_BROKER_ID: '7', OTTLA_SASL_PASSWORD: 'secret', OTTLA_SSL_SERVICE_HOST: '10.0.0.1' };

  expect(settingsOfVariables({ ...variables, OTTLA_LOG_DIRS: '/kafka' }).nodeId).toBe(7);
  expect(environmentWarnings(variables)).toEqual([]);
});

test('variables of Kafka get a warning that names the variable of Ottla, and those of applications get none', () => {
  const names =
    'OTTLA_NUM_IO_THREADS OTTLA_NUM_PARTITONS KAFKA_NUM_PARTITIONS KAFKA_CFG_LOG_DIRS KAFKA_SSL_KEY_PASSWORD';
  const variables = [...names.split(' '), 'KAFKA_BROKERS', 'KAFKA_HOST', 'KAFKA_SERVICE_PORT', 'PATH'];

  expect(environmentWarnings(Object.fromEntries(variables.map((name) => [name, 'secret'])))).toEqual([
    expect.stringMatching(/OTTLA_NUM_IO_THREADS .* no meaning in Ottla\.$/),
    expect.stringMatching(/Did you mean OTTLA_NUM_PARTITIONS\?$/),
    expect.stringMatching(/KAFKA_NUM_PARTITIONS .* reads OTTLA_NUM_PARTITIONS$/),
    expect.stringMatching(/KAFKA_CFG_LOG_DIRS .* reads OTTLA_DATA_DIR$/),
    expect.stringMatching(/KAFKA_SSL_KEY_PASSWORD .* reads OTTLA_SSL_KEY_PASSWORD$/),
  ]);
});

test('a broker config of Kafka is not called a misspelling', () => {
  expect(configNameProblem('broker', 'log.read.trust.ms')).toContain('set it with --set');
  expect(configNameProblem('broker', 'num.io.threads')).toContain('no meaning in Ottla');
});
