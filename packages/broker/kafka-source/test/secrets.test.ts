import { createSeededRandomness } from '@ottla/testing';
import { expect, test } from 'vitest';
import { connectionSettings } from '../src/config.ts';
import { inlineSourceFiles, openSource, type SourceConfig, sealSource } from '../src/index.ts';
import { securityOf } from './support.ts';

const portsOf = (key = '') => ({
  security: securityOf({ 'mirror.secret.key': key }),
  randomness: createSeededRandomness(1),
});
const shown = {
  'bootstrap.servers': 'SASL_SSL://kafka:9092, [::1]:9093',
  'security.protocol': 'sasl_ssl',
  'sasl.mechanism': 'PLAIN',
};
const config = {
  ...shown,
  'sasl.jaas.config': String.raw`a.PlainLoginModule required username='mirror' password="canary \" username=x;";`,
  'schema.registry.url': 'https://user:canary@registry',
};

test('the properties of a Java client give the addresses and the login', () => {
  expect(connectionSettings(config)).toMatchObject({
    bootstrap: [
      { host: 'kafka', port: 9092 },
      { host: '::1', port: 9093 },
    ],
    login: { username: 'mirror', password: 'canary " username=x;' },
    tls: { checksHost: true },
  });
});

test('secrets open only with the key of the nodes, and only in their own link', () => {
  const { stored, notes } = sealSource(portsOf('one key'), 'old', config);

  expect(stored.settings).toEqual(shown);
  expect(
    stored.sealed
      .split('.')
      .map((part) => Buffer.from(part, 'base64'))
      .join(),
  ).not.toContain('canary');
  expect(notes).toEqual([]);
  expect(openSource(portsOf('one key'), 'old', stored)).toEqual(config);
  expect(() => openSource(portsOf('other key'), 'old', stored)).toThrow('mirror.secret.key');
  expect(() => openSource(portsOf(), 'old', stored)).toThrow('mirror.secret.key');
  expect(() => openSource(portsOf('one key'), 'other', stored)).toThrow('cannot decrypt');
});

test('without a key of the nodes a login is refused, and settings without secrets are not', () => {
  const open = { 'bootstrap.servers': 'kafka:9092' };

  expect(() => sealSource(portsOf(), 'old', config)).toThrow(/sasl.jaas.config.*mirror.secret.key/);
  expect(sealSource(portsOf(), 'old', open).stored).toEqual({ settings: open, sealed: '' });
});

test('a secret that was stored with its own key still opens after the nodes get one', () => {
  const { 'schema.registry.url': _url, ...login } = config;

  const { stored } = sealSource(portsOf(), 'old', login, 'sasl.jaas.config');

  expect(openSource(portsOf('later key'), 'old', stored)).toEqual(login);
});

test('an unknown setting is named, and its value is not stored', () => {
  const sealed = sealSource(portsOf('key'), 'old', { ...config, 'ssl.keystore.password': 'canary' });

  expect(sealed.notes).toEqual([expect.stringContaining('ssl.keystore.password')]);
  expect(JSON.stringify(sealed)).not.toContain('canary');
});

test.each<[string, SourceConfig]>([
  ['must be HOST:PORT', { 'bootstrap.servers': 'kafka' }],
  ['reads no file', { 'ssl.truststore.location': 'ca.pem' }],
  ['no token provider', { 'sasl.mechanism': 'OAUTHBEARER', 'sasl.oauthbearer.token.provider': './token.mjs' }],
  ['one of PLAIN', { 'sasl.mechanism': 'GSSAPI' }],
  ['needs sasl.username', { 'sasl.jaas.config': '' }],
  ['no certificate in PEM', { 'ssl.truststore.certificates': 'ca.pem' }],
  ['to SSL or SASL_SSL', { 'security.protocol': 'SASL_PLAINTEXT', 'ssl.truststore.certificates': 'x' }],
  ['to SASL_SSL', { 'security.protocol': 'SSL' }],
  ['must be a number', { 'request.timeout.ms': 'soon' }],
])('wrong settings are refused with "%s"', (message, change) => {
  expect(() => sealSource(portsOf(), 'old', { ...config, ...change })).toThrow(message);
});

test('files become text, and a Java key store gets the commands that convert it', () => {
  const paths = { 'ssl.truststore.location': 'file' };

  expect(inlineSourceFiles(paths, () => '-----BEGIN')).toEqual({ 'ssl.truststore.certificates': '-----BEGIN' });
  expect(() => inlineSourceFiles(paths, () => '\xfe\xed')).toThrow('keytool');
});
