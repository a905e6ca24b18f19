/** Certificates as the CA of a company issues them: below intermediate CAs, and with more than a common name. */
import { webcrypto as crypto, KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:tls';
import { Admin } from '@ottla/admin';
// @peculiar/x509 throws at its import without this.
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { Files, Log } from './tls-rig.ts';

interface Party {
  readonly certificate: x509.X509Certificate;
  readonly key: crypto.CryptoKey;
  /** The certificate with its chain. */
  readonly chain: string;
  /** The same, and the key. */
  readonly pem: string;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

async function issue(subject: string | x509.JsonName, issuer?: Party, isAuthority = false): Promise<Party> {
  const { publicKey, privateKey: key } = await crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const extensions = [
    new x509.BasicConstraintsExtension(isAuthority, undefined, true),
    new x509.SubjectAlternativeNameExtension([{ type: 'ip', value: '127.0.0.1' }]),
  ];
  const signer = { issuer: issuer?.certificate.subjectName ?? subject, signingKey: issuer?.key ?? key };
  const request = { ...signer, subject, publicKey, extensions, signingAlgorithm: algorithm };
  const certificate = await x509.X509CertificateGenerator.create(request, crypto);
  const chain = `${certificate.toString('pem')}\n${issuer?.chain ?? ''}`;
  return { certificate, key, chain, pem: chain + KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' }) };
}

const root = await issue('CN=root', undefined, true);
const [issuing, sibling] = [await issue('CN=issuing', root, true), await issue('CN=sibling', root, true)];
const ca = issuing.certificate.toString('pem');
const files = new Files();
const settings = {
  'security.protocol': 'SSL',
  'ssl.client.auth': 'required',
  'ssl.keystore.location': files.write('node.pem', (await issue('CN=node', issuing)).pem),
  'ssl.truststore.location': files.write('ca.pem', ca),
  'super.users': 'User:CN=admin',
};
const log = new Log();
const node = await startNode({ memory: true, settings, logger: log.logger });
const superUser = await issue('CN=admin', issuing);

afterAll(async () => {
  await node.stop();
  files.remove();
});

function adminOf({ pem }: Party, at: Node = node, trusted = ca): Admin {
  const admin = new Admin({ bootstrapServers: at.grpcBootstrap, tls: { ca: trusted, cert: pem }, retryBackoffMs: 0 });
  onTestFinished(() => admin.close());
  return admin;
}

test('an intermediate CA is trusted without its root, and its sibling is not', async () => {
  await adminOf(superUser).createTopics([{ name: 'trusted' }]);

  await expect(adminOf(await issue('CN=admin', sibling)).listTopics()).rejects.toThrow("refuses the client's");
  await log.has(/client's certificate is from an unknown CA/);
  await expect(adminOf(superUser, node, sibling.certificate.toString('pem')).listTopics()).rejects.toThrow(
    'unknown CA',
  );
});

test('a client names a missing intermediate certificate as a cause', async () => {
  const { pem } = await issue('CN=node', issuing);
  const keystore = files.write('leaf.pem', pem.replace(issuing.chain, ''));
  const own = { 'security.protocol': 'SSL', 'ssl.keystore.location': keystore };
  await using incomplete = await startNode({ memory: true, settings: own });

  await expect(adminOf(superUser, incomplete, root.chain).listTopics()).rejects.toThrow(
    /lacks its intermediate certificate.*append the intermediate/,
  );
});

test('a client with a certificate resumes its session', async () => {
  const { pem } = superUser;
  const options = { host: '127.0.0.1', port: node.ports.kafka, ca: root.chain, cert: pem, key: pem };
  const first = connect(options).resume();
  const [session] = (await once(first, 'session')) as [Buffer];
  const second = connect({ ...options, session });
  await once(second, 'secureConnect');

  expect(second.isSessionReused()).toBe(true);
  for (const socket of [first, second]) socket.destroy();
});

const employee = await issue([{ '2.5.4.5': ['42'] }, { CN: ['a=b'] }], issuing);
const [java, former] = ['CN=a\\=b,2.5.4.5=#13023432', 'CN=a=b,serialNumber=42'];
const rule = (user: string, resourceName: string, permission: 'allow' | 'deny' = 'allow') =>
  ({ principal: `User:${user}`, operation: 'create', resourceType: 'topic', resourceName, permission }) as const;

test("rules match Java's spelling of a subject and that of version 0.3, and a denial of either one counts", async () => {
  const denied = [rule(java, 'c'), rule(former, 'c', 'deny'), rule(former, 'd'), rule(java, 'd', 'deny')];
  await adminOf(superUser).acls.create([rule(java, 'a'), rule(former, 'b'), ...denied]);
  const client = adminOf(employee);

  await client.createTopics([{ name: 'a' }, { name: 'b' }]);

  for (const name of ['c', 'd', 'e']) await expect(client.createTopics([{ name }])).rejects.toThrow(`${java} lacks`);
});

test.each([
  { 'super.users': `User:${java}` },
  { 'super.users': `User:${former}` },
  { 'super.users': 'User:42', 'ssl.principal.mapping.rules': 'RULE:^.*serialNumber=(\\d+)$/$1/,DEFAULT' },
  { 'super.users': 'User:3432', 'ssl.principal.mapping.rules': 'RULE:^.*2.5.4.5=#1302(\\d+)$/$1/' },
])('either spelling is a super user: %j', async (more) => {
  await using other = await startNode({ memory: true, settings: { ...settings, ...more } });

  expect(await adminOf(employee, other).users.list()).toEqual([]);
});
