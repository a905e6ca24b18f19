/** Which port has which protocol, which ones are open, and the mapping rules. */
import { Admin } from '@ottla/admin';
import { expect, test } from 'vitest';
import { type NodeSettings, resolveNodeSettings, startCluster } from '../../src/index.ts';
import { parseMappingRules } from '../../src/settings/mapping-rules.ts';
import { openPorts } from '../../src/settings/security.ts';

function settingsOf(texts: Record<string, string>): NodeSettings {
  return resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);
}

const files = { 'ssl.keystore.location': 'node.pem', 'ssl.truststore.location': 'ca.pem' };

test.each<[Record<string, string>, string]>([
  [{ 'security.protocol': 'sasl_ssl' }, 'SASL_SSL SASL_SSL SASL_SSL SSL'],
  [{ listeners: 'SASL_SSL://:1' }, 'SASL_SSL SASL_SSL SASL_SSL SSL'],
  [
    { listeners: 'IN://:1,OUT://:2', 'listener.security.protocol.map': 'OUT:SSL' },
    'PLAINTEXT,SSL PLAINTEXT PLAINTEXT PLAINTEXT',
  ],
  [{ listeners: 'PLAINTEXT://:1,OUT://:2', 'security.protocol': 'SSL' }, 'SSL,SSL SSL SSL SSL'],
  [
    {
      listeners: 'PLAINTEXT://:1,OUT://:2',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT',
      'security.protocol': 'SSL',
    },
    'PLAINTEXT,SSL SSL SSL SSL',
  ],
  [{ 'security.protocol': 'SSL', 'http.security.protocol': 'SASL_SSL' }, 'SSL SSL SASL_SSL SSL'],
  [{ 'security.inter.broker.protocol': 'SASL_SSL' }, 'PLAINTEXT PLAINTEXT PLAINTEXT SSL'],
])('with %j the Kafka, gRPC, HTTP and peer ports have %s', (texts, expected) => {
  const { listeners, security } = settingsOf({ ...files, ...texts });

  const ofClients = [listeners.kafka, listeners.grpc].map((all) => all.map((one) => one.securityProtocol).join());
  expect([...ofClients, security.http, security.peer].join(' ')).toBe(expected);
});

const member = { host: '10.0.0.1', 'metadata.nodes': '1@a:9094', 'node.id': '1' };

test.each<[Record<string, string>, string]>([
  [{}, ''],
  [{ host: '0.0.0.0' }, 'Kafka gRPC peer HTTP'],
  [{ ...member, 'security.protocol': 'SASL_PLAINTEXT' }, 'peer'],
  [{ ...member, ...files, 'security.protocol': 'SSL' }, 'Kafka gRPC HTTP'],
  [{ ...member, ...files, 'security.protocol': 'SSL', 'ssl.client.auth': 'required' }, ''],
  [{ ...member, ...files, 'security.protocol': 'SASL_SSL' }, ''],
  [
    { ...member, ...files, 'security.protocol': 'SASL_SSL', 'security.allow.plaintext': 'true' },
    'Kafka gRPC peer HTTP',
  ],
])('with %j other machines need no login on: %s', (texts, expected) => {
  expect(
    openPorts(settingsOf(texts))
      .map((port) => port.split(' ')[0])
      .join(' '),
  ).toBe(expected);
});

test.each([
  ['DEFAULT', 'CN=a,O=b', 'CN=a,O=b'],
  ['RULE:^CN=(.*?),OU=Service.*$/$1/, DEFAULT', 'CN=app,OU=Service,O=b', 'app'],
  ['RULE:^CN=(.*?),OU=Service.*$/$1/, DEFAULT', 'CN=app,O=b', 'CN=app,O=b'],
  ['RULE:^CN=(.*?),OU=(.*?)$/$1@$2/L', 'CN=App,OU=Shop', 'app@shop'],
  ['RULE:(?i)cn=(\\w{1,3})/$1\\/x/U', 'CN=app', 'APP/X'],
  ['RULE:CN=a|CN=b/x/', 'CN=ab', undefined],
  ['RULE:CN=(.*)//', 'CN=a', undefined],
])('the rules %s make %s the user %s', (text, subject, user) => {
  const rules = parseMappingRules(text);

  expect(typeof rules === 'string' ? rules : rules(subject)).toBe(user);
});

test('a node tells `ottla doctor` which ports are open', async () => {
  await using cluster = await startCluster({ brokers: 1, clock: 'virtual' });
  const admin = new Admin({ bootstrapServers: cluster.grpcBootstrap, platform: cluster.clientPlatform });

  const [node] = await cluster.clock.settle(admin.examineNodes().finally(() => admin.close()));

  expect(node?.examination?.openPorts).toContain('Kafka node-1:9092');
});

test('users with certificates and users with tokens need a prefix between them', () => {
  const texts = {
    ...files,
    listeners: 'SSL://:1,SASL_SSL://:2',
    'ssl.client.auth': 'required',
    'sasl.oauthbearer.jwks.endpoint.url': 'https://login.test/keys',
    'sasl.oauthbearer.expected.issuer': 'https://login.test',
    'sasl.oauthbearer.expected.audience': 'ottla',
  };

  expect(() => settingsOf(texts)).toThrow('Set sasl.oauthbearer.user.prefix');
  expect(settingsOf({ ...texts, 'sasl.oauthbearer.user.prefix': 'sso:' }).security.hasTls).toBe(true);
});
