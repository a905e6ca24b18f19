/** An operator follows doctor's advice to give an issuer a prefix. Its users keep their access, and cannot be local users any more. */
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { afterAll, expect, test } from 'vitest';
import { type Node, startNode } from '../../src/index.ts';
import { Files } from './tls-rig.ts';
import { tokenSigner } from './token-signer.ts';

const files = new Files();
const signer = tokenSigner('people');
const keysUrl = pathToFileURL(files.write('keys.json', signer.jwks)).href;
const nameClaim = 'sasl.oauthbearer.sub.claim.name';
const alice = { preferred_username: 'alice', email: 'alice@company.test' };
const bob = { preferred_username: 'bob', email: 'bob@company.test', groups: ['ops'] };
const common = {
  'security.protocol': 'SASL_PLAINTEXT',
  'connection.failed.authentication.delay.ms': '0',
  'sasl.users': 'admin="secret"',
  'super.users': `User:admin;User:${alice.email};Group:ops`,
  'sasl.oauthbearer.jwks.endpoint.url': keysUrl,
  'sasl.oauthbearer.expected.issuer': 'people',
  'sasl.oauthbearer.expected.audience': 'ottla',
  'sasl.oauthbearer.groups.claim.names': 'groups',
  [nameClaim]: 'email',
};

afterAll(() => files.remove());

async function remediesOf(node: Node): Promise<string[]> {
  await using admin = new Admin({
    bootstrapServers: node.grpcBootstrap,
    sasl: { username: 'admin', password: 'secret' },
  });
  return (await admin.diagnose()).filter(({ check }) => check === 'token names').map(({ remedy }) => remedy ?? '');
}

/** Only a super user may list the users. */
async function listUsers(node: Node, claims: object): Promise<unknown> {
  await using admin = new Admin({ bootstrapServers: node.grpcBootstrap, sasl: { token: signer.token(claims) } });
  return await admin.users.list();
}

/** The settings after the steps of the remedy. The operator takes the step for unverified addresses only if it names the provider. */
function followed(remedy: string, provider: string): Record<string, string> {
  const named = Array.from(
    remedy.matchAll(/(sasl\.[\w.]+)=(\S+)/g),
    ([, name = '', value = '']) => [name, value] as const,
  );
  const changes = Object.fromEntries(named.filter(([name]) => name !== nameClaim || remedy.includes(provider)));
  const name = changes[nameClaim] === 'preferred_username' ? alice.preferred_username : alice.email;
  const copies = (remedy.match(/(User|Group):\S+NAME/g) ?? []).map((principal) =>
    principal.replace('NAME', principal.startsWith('User:') ? name : 'ops'),
  );
  return { ...changes, 'super.users': [common['super.users'], ...copies].join(';') };
}

test.each([
  ['Entra', {}],
  ['Okta', {}],
  ['Authentik', { email_verified: false }],
  ['Google', { email_verified: true, preferred_username: undefined }],
])(
  'users of %s who are named by their e-mail address keep their access',
  async (provider, claims) => {
    await using before = await startNode({ memory: true, settings: common });
    const [remedy = ''] = await remediesOf(before);

    await using after = await startNode({ memory: true, settings: { ...common, ...followed(remedy, provider) } });

    for (const node of [before, after])
      for (const user of [alice, bob]) expect(await listUsers(node, { ...user, ...claims })).toHaveLength(1);
    expect(await remediesOf(after)).toEqual([]);
    const impostor = { preferred_username: 'admin', email: alice.email, email_verified: false };
    await expect(listUsers(after, impostor)).rejects.toThrow(/not verified|sso:admin lacks/);
  },
  60_000,
);

test('the advised prefix is not that of another issuer', async () => {
  const other = {
    'jwks.endpoint.url': keysUrl,
    'expected.issuer': 'pods',
    'expected.audience': 'ottla',
    'user.prefix': 'sso:',
  };
  const settings = { ...common, 'sasl.oauthbearer.issuers': JSON.stringify([other]) };
  await using before = await startNode({ memory: true, settings });
  const [remedy = ''] = await remediesOf(before);

  await using after = await startNode({ memory: true, settings: { ...settings, ...followed(remedy, 'Okta') } });

  expect(await listUsers(after, alice)).toHaveLength(1);
}, 60_000);
