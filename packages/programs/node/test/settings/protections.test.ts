import { expect, it } from 'vitest';
import { resolveNodeSettings } from '../../src/index.ts';
import { securityOfNode } from '../../src/settings/protections.ts';

it('a recovery point records the security settings that were given, without secrets, URLs and paths', () => {
  const recorded = {
    'peer.certificate.name': 'node-{node.id}.example.com',
    'ssl.enabled.protocols': 'TLSv1.3',
    'sasl.oauthbearer.expected.issuer': 'issuer',
    'sasl.oauthbearer.expected.audience': 'ottla',
    'security.protocol': 'SASL_SSL',
    'super.users': 'User:admin',
  };
  const texts = new Map(
    Object.entries({
      ...recorded,
      'sasl.oauthbearer.jwks.endpoint.url': 'https://login.example.com/keys?key=secret',
      'ssl.keystore.location': '/etc/node.pem',
      'ssl.truststore.location': '/etc/ca.pem',
      'ssl.key.password': 'secret',
    }),
  );

  const { settings } = securityOfNode(resolveNodeSettings([{ name: 'test', texts }]));

  expect(Object.fromEntries(settings)).toEqual(recorded);
});
