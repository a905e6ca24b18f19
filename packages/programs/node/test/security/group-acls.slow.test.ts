/** The groups of a token decide on all three protocols, and on the nodes to which an HTTP request is passed. */
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { Producer } from '@ottla/producer';
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { type Cluster, startCluster } from '../../src/index.ts';
import { Files } from './tls-rig.ts';
import { tokenSigner } from './token-signer.ts';

const files = new Files();
const { jwks, token } = tokenSigner('issuer');
const others = Array.from({ length: 199 }, (_, index) => String(index).padStart(36, '0'));
const member = token({ groups: [...others, 'shop'] });
const intern = token({ groups: ['shop', 'interns'] });
const stranger = token({ sub: 'Group:root', groups: 'sales' });
const orders = { operation: 'all', resourceType: 'topic', resourceName: 'orders' } as const;
let cluster: Cluster;
let admin: Admin;

const optionsOf = (text: string) => ({ bootstrapServers: cluster.grpcBootstrap, sasl: { token: text } });
const get = (text: string, path: string): Promise<Response> =>
  fetch(`http://127.0.0.1:${cluster.nodes[0]!.ports.http}/api/v1/${path}`, {
    headers: { authorization: `Bearer ${text}` },
  });

beforeAll(async () => {
  const settings = {
    'security.protocol': 'SASL_PLAINTEXT',
    'security.inter.broker.protocol': 'PLAINTEXT',
    'super.users': 'Group:root',
    'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(files.write('keys.json', jwks)).href,
    'sasl.oauthbearer.expected.issuer': 'issuer',
    'sasl.oauthbearer.expected.audience': 'ottla',
    'sasl.oauthbearer.groups.claim.names': 'groups',
  };
  cluster = await startCluster({ metadataNodes: 1, brokers: 2, settings });
  admin = new Admin(optionsOf(token({ groups: ['root'] })));
  await admin.acls.create([
    { ...orders, principal: 'Group:shop' },
    { ...orders, principal: 'Group:interns', permission: 'deny' },
  ]);
  await admin.createTopics([{ name: 'orders', partitions: 2 }]);
  // A node that has stored a record knows the topic, and so the earlier ACLs.
  await using producer = new Producer(optionsOf(token({ groups: ['root'] })));
  for (const partition of [0, 1]) await producer.send({ topic: 'orders', partition, value: 'first' });
});

afterAll(async () => {
  await admin.close();
  await cluster.stop();
  files.remove();
});

test('over gRPC, a denial has the deciding group or the groups of the user', async () => {
  const send = async (text: string): Promise<void> => {
    await using producer = new Producer(optionsOf(text));
    await producer.send({ topic: 'orders', value: 'x' });
  };

  await send(member);
  await expect(send(intern)).rejects.toThrow('A rule denies it to Group:interns');
  await expect(send(stranger)).rejects.toThrow("No rule allows it to the user's groups (sales)");
});

test('over Kafka, only a member without a denied group can write', async () => {
  const send = async (value: string): Promise<void> => {
    const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) } as const;
    const producer = new Kafka({
      brokers: cluster.kafkaBootstrap.split(','),
      sasl,
      logLevel: logLevel.NOTHING,
    }).producer();
    onTestFinished(() => producer.disconnect());
    await producer.connect();
    await producer.send({ topic: 'orders', messages: [{ value: 'x' }] });
  };

  await send(member);
  for (const text of [intern, stranger]) await expect(send(text)).rejects.toThrow(/authoriz/i);
});

test('over HTTP, a member with 200 groups reads from both brokers until the rule is revoked', async () => {
  expect(await (await get(intern, 'login')).json()).toMatchObject({ user: 'alice', groups: ['shop', 'interns'] });
  for (const text of [intern, stranger]) expect((await get(text, 'topics/orders/records')).status).toBe(403);
  expect((await (await get(member, 'topics/orders/records')).text()).match(/"first"/g)).toHaveLength(2);
  const events = await get(member, 'topics/orders/events');

  await admin.acls.delete([{ principal: 'Group:shop' }]);

  expect(await events.text()).toMatch(/event: failure\ndata: .*AUTHORIZATION_FAILED/);
});
