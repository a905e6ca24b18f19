/** The connection of a mirror link over real sockets, to a node that demands a client certificate. */
import { BufferPool } from '@ottla/base';
import { SourceClient, type SourceConfig, type SourcePorts, sealSource } from '@ottla/kafka-source';
import { nodeByteNetwork } from '@ottla/platform-node';
import { createSeededRandomness, VirtualTime } from '@ottla/testing';
import { afterAll, expect, test } from 'vitest';
import { startNode } from '../../src/index.ts';
import { sourceSecurity } from '../../src/security/source-security.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';
import { Authority, Files, Log } from './tls-rig.ts';

const [authority, other] = await Promise.all([Authority.create(), Authority.create()]);
const files = new Files();
const settings = {
  'security.protocol': 'SSL',
  'ssl.client.auth': 'required',
  'ssl.keystore.location': files.write('node.pem', await authority.node(1)),
  'ssl.truststore.location': files.write('ca.pem', authority.pem),
  'super.users': 'User:CN=mirror',
};
const node = await startNode({ memory: true, settings, logger: new Log().logger });
const plain = { 'bootstrap.servers': `127.0.0.1:${node.ports.kafka}` };
const anonymous = { ...plain, 'security.protocol': 'SSL', 'ssl.truststore.certificates': authority.pem };
const mutual = { ...anonymous, 'ssl.keystore.certificate.chain': await authority.issue('mirror') };

afterAll(async () => {
  await node.stop();
  files.remove();
});

function portsOf(texts: Readonly<Record<string, string>> = {}): SourcePorts {
  const { clock, timers } = new VirtualTime();
  const security = sourceSecurity(resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]));
  return {
    clock,
    timers,
    security,
    bytes: nodeByteNetwork,
    randomness: createSeededRandomness(1),
    buffers: new BufferPool(),
  };
}

async function brokersOf(config: SourceConfig): Promise<unknown> {
  const client = new SourceClient(portsOf(), config);
  return (await client.metadata().finally(() => client.close())).brokers;
}

test.each<[string, SourceConfig]>([
  ['a client certificate', {}],
  ['PEM text on one line', { 'ssl.truststore.certificates': authority.pem.replaceAll('\n', ' ') }],
  ['no check of the host', { 'ssl.server.name': 'other', 'ssl.endpoint.identification.algorithm': '' }],
])('a link connects with %s', async (_, change) => {
  expect(await brokersOf({ ...mutual, ...change })).toHaveLength(1);
});

test.each<[string, SourceConfig]>([
  ['needs TLS', plain],
  ['client certificate', anonymous],
  ['unknown CA', { ...mutual, 'ssl.truststore.certificates': other.pem, 'ssl.endpoint.identification.algorithm': '' }],
  ['not for the host other', { ...mutual, 'ssl.server.name': 'other' }],
])('a failed connection reports "%s"', async (message, config) => {
  await expect(brokersOf(config)).rejects.toThrow(message);
});

test('a key in the file of the certificate is a secret', () => {
  const ports = portsOf({ 'mirror.secret.key': '1'.repeat(64) });

  expect(sealSource(ports, 'old', mutual).stored.settings).toEqual(anonymous);
});

test('a token provider is the module that the operator has named', async () => {
  const path = files.write('token.mjs', "export default ({ host }) => 'for-' + host;");

  const { tokenProviders } = portsOf({ 'mirror.token.providers': `cloud=${path}` }).security;

  expect(await tokenProviders.get('cloud')?.({ host: 'kafka', port: 9092 })).toBe('for-kafka');
});

test('a node refuses a provider without a name, and a short key', () => {
  expect(() => portsOf({ 'mirror.token.providers': 'token.mjs' })).toThrow('NAME=');
  expect(() => portsOf({ 'mirror.secret.key': 'short' })).toThrow('openssl rand');
});
