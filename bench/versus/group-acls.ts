/** The cost of groups: a user whose 200 groups all have a rule, in pairs with a user who has no groups and a rule of its own. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Admin } from '@ottla/admin';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import kafkajs from 'kafkajs';
import { makeFolder, removeFolder } from '../lib/cleanup.ts';
import { withNode } from '../lib/nodes.ts';
import { inTurn } from '../lib/pace.ts';
import { ratiosOf } from '../lib/statistics.ts';
import { nothing } from '../report/result.ts';
import type { Scenario } from '../scenarios/scenario.ts';

const groups = Array.from({ length: 200 }, (_, at) => String(at).padStart(36, '0'));
/** The authorizer remembers its last decision, and a gRPC stream all of its own. So Kafka requests with two topics cost most. */
const topics = ['one', 'other'];

export const groupAclsScenario: Scenario = {
  name: 'group-acls',
  about: 'produce rate of a user with 200 groups, in pairs with a user who has none',
  run: async ({ options }) => {
    const folder = makeFolder('group-acls');
    const { publicKey, privateKey } = await generateKeyPair('ES256');
    writeFileSync(join(folder, 'keys.json'), JSON.stringify({ keys: [await exportJWK(publicKey)] }));
    const tokenOf = (claims: object): Promise<string> =>
      new SignJWT({ iss: 'bench', aud: 'ottla', ...claims })
        .setProtectedHeader({ alg: 'ES256' })
        .setExpirationTime('1h')
        .sign(privateKey);
    const flags = [
      'security.protocol=SASL_PLAINTEXT',
      'super.users=User:admin',
      `sasl.oauthbearer.jwks.endpoint.url=${pathToFileURL(join(folder, 'keys.json')).href}`,
      'sasl.oauthbearer.expected.issuer=bench',
      'sasl.oauthbearer.expected.audience=ottla',
      'sasl.oauthbearer.groups.claim.names=groups',
    ].flatMap((one) => ['--set', one]);
    const { first, second } = await withNode(async ({ process: { ports } }) => {
      await prepare(ports.grpc, await tokenOf({ sub: 'admin' }));
      const run = (claims: object) => async () =>
        rateOf(ports.kafka, await tokenOf(claims), options.quick ? 20 : 3_000);
      return inTurn(options.pairs, run({ sub: 'alone' }), run({ sub: 'member', groups }));
    }, flags).finally(() => removeFolder(folder));
    const value = ratiosOf(second, first);
    return {
      ...nothing,
      measures: [{ name: 'produce with 200 groups', unit: 'of a user without groups', value, wanted: '>= 0.95' }],
    };
  },
};

async function prepare(port: number, token: string): Promise<void> {
  await using admin = new Admin({ bootstrapServers: `127.0.0.1:${port}`, sasl: { token } });
  await admin.createTopics(topics.map((name) => ({ name, partitions: 1 })));
  const principals = ['alone', ...groups.map((name) => `Group:${name}`)];
  await admin.acls.create(
    principals.map((principal) => ({ principal, operation: 'write', resourceType: 'topic', resourceName: '*' })),
  );
}

async function rateOf(port: number, value: string, requests: number): Promise<number> {
  const sasl = { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) } as const;
  const producer = new kafkajs.Kafka({
    brokers: [`127.0.0.1:${port}`],
    sasl,
    logLevel: kafkajs.logLevel.NOTHING,
  }).producer();
  const messages = Array.from({ length: 5 }, () => ({ value: 'x'.repeat(100) }));
  const topicMessages = topics.map((topic) => ({ topic, messages }));
  await producer.connect();
  try {
    const beganMs = performance.now();
    for (let sent = 0; sent < requests; sent += 1) await producer.sendBatch({ topicMessages, acks: 1 });
    return requests / (performance.now() - beganMs);
  } finally {
    await producer.disconnect();
  }
}
