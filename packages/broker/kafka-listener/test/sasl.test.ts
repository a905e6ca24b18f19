/** Logins on the Kafka listener. */
import { pbkdf2Sync } from 'node:crypto';
import { ungrantedFrameBytesMax } from '@ottla/admission';
import { ErrorCode } from '@ottla/base';
import {
  allMechanisms,
  clientNonce,
  createUser,
  listenWithSasl,
  SaslClient,
  startTestNode,
  type TestNode,
  testCaller,
  verifyToken,
} from '@ottla/broker/testing';
import { ApiKey, type DescribeUserScramCredentialsResponse } from '@ottla/kafka-protocol';
import { ScramMechanism } from '@ottla/metadata-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { handlersByKey } from '../src/handlers/table.ts';
import { loginMsMax, requestsBeforeLoginMax } from '../src/limits.ts';

const sessionMs = 3_600_000;
const failed = { errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED };
const wrong = { ...failed, errorMessage: 'Authentication failed: wrong user name or password.' };
const accepted = { errorCode: ErrorCode.NONE };

let node: TestNode;
let hosts = 0;

/** Each client has an address of its own, so failures do not slow other tests. */
const connect = (): Promise<SaslClient> => SaslClient.connect(node, `client-${++hosts}`);
const tokenOf = (user: string, lifetimeMs: number): string => `${user}@${node.time.clock.wallMs() + lifetimeMs}`;

beforeAll(async () => {
  const settings = { ...allMechanisms, 'connections.max.reauth.ms': '1h', 'connections.max.idle.ms': '1d' };
  node = await startTestNode({ settings, verifyToken });
  await listenWithSasl(node);
  await createUser(node, 'alice', 'pässword');
  await createUser(node, 'a,b=c', 'other');
});

afterAll(() => node.stop());

test.each([256, 512] as const)('SCRAM-SHA-%i proves the password to both sides', async (bits) => {
  const client = await connect();

  const response = await client.scram(bits, 'a,b=c', 'other');

  expect(response).toMatchObject({ ...accepted, sessionLifetimeMs: sessionMs });
  expect(Buffer.from(response.authBytes).toString()).toBe(client.expectedServerFinal);
  expect(await client.isServed()).toBe(true);
  expect(node.logger.events.at(-1)).toMatchObject({ event: 'audit.login', fields: { user: 'a,b=c' } });
});

test.each<[string, (client: SaslClient) => Promise<unknown>]>([
  ['PLAIN with a wrong password', (client) => client.plain('alice', 'other')],
  ['PLAIN with an unknown user', (client) => client.plain('nobody', 'pässword')],
  ['SCRAM with a wrong password', (client) => client.scram(256, 'alice', 'other')],
  ['SCRAM with an unknown user', (client) => client.scram(256, '__proto__', 'pässword')],
])('%s gets the same sentence, and then the connection ends', async (_, logIn) => {
  const client = await connect();

  expect(await logIn(client)).toMatchObject(wrong);
  expect(await client.isServed()).toBe(false);
});

test('FAULT-146 the first response of SCRAM does not show whether the user exists', async () => {
  const firsts: string[][] = [];
  for (const user of ['nobody', 'nobody', 'other nobody', 'alice']) {
    const client = await connect();
    await client.scram(256, user, 'x');
    firsts.push(client.serverFirst.split(',').slice(1));
  }

  expect(firsts[0]).toEqual(firsts[1]);
  expect(firsts[0]).not.toEqual(firsts[2]);
  expect(new Set(firsts.map(([salt, iterations]) => `${salt?.length} ${iterations}`)).size).toBe(1);
});

test('FAULT-146 the salt of an unknown user does not follow from the cluster id', async () => {
  const other = await startTestNode();
  await createUser(other, 'alice', 'another password');
  const [own, others] = [node, other].map(({ broker, metadata }) => ({
    clusterId: metadata.image().cluster.clusterId,
    salt: broker.admission.authenticator.passwords.storedOrDecoy('nobody', ScramMechanism.sha256).salt,
  }));
  await other.stop();

  expect(own?.clusterId).toBe(others?.clusterId);
  expect(own?.salt).not.toEqual(others?.salt);
});

test('FAULT-146 SCRAM refuses another nonce, a changed header, channel binding and a replay', async () => {
  const first = await connect();
  await first.scram(256, 'alice', 'pässword');
  const replay = await connect();
  await replay.handshake('SCRAM-SHA-256');
  await replay.send(`n,,n=alice,r=${clientNonce}`);

  expect(await replay.send(first.clientFinal)).toMatchObject(failed);
  for (const changes of [{ nonce: (nonce: string) => `x${nonce}` }, { binding: 'y,,' }, { header: 'p=tls-unique,,' }])
    expect(await (await connect()).scram(256, 'alice', 'pässword', changes)).toMatchObject(failed);
});

test.each([
  ['SCRAM-SHA-256', 'n,,n=a=2Cb=c,r=x', 'write = as =3D'],
  ['SCRAM-SHA-256', 'n,,n=alice,r=x,m=required', 'is not valid'],
  ['SCRAM-SHA-256', 'n,,n=al\0ice,r=x', 'is not valid'],
  ['SCRAM-SHA-256', 'n,,n=alice,r=x,tokenauth=true', 'no delegation tokens'],
  ['OAUTHBEARER', 'n,,\x01auth=Bearer a@9e15\x01auth=Bearer b@9e15\x01\x01', 'is not valid'],
  ['OAUTHBEARER', 'n,a=a=b,\x01auth=Bearer a=b@9e15\x01\x01', 'is not valid'],
])('%s refuses the message %j', async (mechanism, message, reason) => {
  const client = await connect();
  await client.handshake(mechanism);

  expect(await client.send(message)).toMatchObject({ ...failed, errorMessage: expect.stringContaining(reason) });
});

test.each([
  ['SCRAM-SHA-256', 'y,,n=alice,r=x,x=optional'],
  ['OAUTHBEARER', 'n,a=a=3Db,\x01host=node\x01port=1\x01auth=Bearer a=b@9e15\x01traceId=1\x01\x01'],
])('%s ignores optional parts: %j', async (mechanism, message) => {
  const client = await connect();
  await client.handshake(mechanism);

  expect(await client.send(message)).toMatchObject(accepted);
});

test('a password that is not UTF-8 does not match one with the replacement character', async () => {
  await createUser(node, 'dora', 'p\ufffd');
  const client = await connect();
  await client.handshake('PLAIN');
  const authBytes = Buffer.from('\0dora\0p\xe4', 'latin1');

  const response = await node.settle(client.kafka.send(ApiKey.SaslAuthenticate, 2, { authBytes }));

  await node.settle(node.broker.services.users.delete(testCaller, 'dora'));
  expect(response).toMatchObject(failed);
});

test('SCRAM accepts the doubled client nonce of older versions of librdkafka', async () => {
  const changes = { nonce: (nonce: string) => clientNonce + nonce };

  expect(await (await connect()).scram(256, 'alice', 'pässword', changes)).toMatchObject(accepted);
});

test.each<[string, string, (client: SaslClient, actsAs: string) => Promise<unknown>]>([
  ['PLAIN', 'alice', (client, actsAs) => client.plain('alice', 'pässword', actsAs)],
  ['SCRAM', 'alice', (client, actsAs) => client.scram(256, 'alice', 'pässword', { header: `n,a=${actsAs},` })],
  ['OAUTHBEARER', 'service', (client, actsAs) => client.bearer(tokenOf('service', 60_000), `n,a=${actsAs},`)],
])('FAULT-147 with %s, a user can act only as itself', async (_, user, logIn) => {
  const other = await connect();

  expect(await logIn(await connect(), user)).toMatchObject(accepted);
  expect(await logIn(other, 'admin')).toMatchObject({ ...failed, errorMessage: expect.stringMatching(/cannot act/) });
  expect(await other.isServed()).toBe(false);
});

test.each(['alice', 'ANONYMOUS'])('a token cannot name the local user %s', async (name) => {
  const response = await (await connect()).bearer(tokenOf(name, 60_000));

  expect(response).toMatchObject({ ...failed, errorMessage: expect.stringContaining('names a local user') });
});

test('FAULT-153 every version of every other API closes a connection without a login, before its body is read', async () => {
  const open: number[] = [ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate];
  const others = [...handlersByKey.values()].filter(({ key }) => !open.includes(key));
  const before = node.logger.events.length;
  let count = 0;

  for (const { key, minVersion, maxVersion } of others)
    for (let version = minVersion; version <= maxVersion; version += 1) {
      const { kafka } = await connect();
      // Size, key, version, correlation id, no client id, no tags.
      kafka.sendBytes(Uint8Array.of(0, 0, 0, 11, 0, key, 0, version, 0, 0, 0, 1, 255, 255, 0));
      await node.time.advance(5);
      expect([kafka.isClosed, kafka.receivedBytes], `API ${key} version ${version}`).toEqual([true, 0]);
      count += 1;
    }

  const closed = node.logger.events.slice(before).filter(({ event }) => event === 'kafka.connection.closed');
  expect(closed.filter(({ fields }) => fields['reason'] === 'loginFailed')).toHaveLength(count);
});

test('FAULT-153 no request is served in the middle of a login, or behind a failed one', async () => {
  const [middle, behind, skipping] = [await connect(), await connect(), await connect()];
  await middle.handshake('SCRAM-SHA-256');
  await middle.send('n,,n=alice,r=x');
  await behind.handshake('PLAIN');
  const refusal = behind.kafka.send(ApiKey.SaslAuthenticate, 2, { authBytes: Buffer.from('\0alice\0wrong') });

  expect(await behind.isServed()).toBe(false);
  expect(await refusal).toMatchObject(wrong);
  expect(await middle.isServed()).toBe(false);
  expect(await skipping.send('\0alice\0pässword')).toMatchObject({ errorCode: ErrorCode.ILLEGAL_SASL_STATE });
  expect(await skipping.isServed()).toBe(false);
});

test('an unknown mechanism gets the list of the enabled ones', async () => {
  expect(await (await connect()).handshake('GSSAPI')).toEqual({
    errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM,
    mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'],
  });
});

test('after version 0 of the handshake, the messages have no Kafka header', async () => {
  const client = await connect();
  await client.handshake('PLAIN', 0);
  const message = Buffer.from('\0alice\0pässword');
  const replies: number[] = [];
  client.kafka.data = (chunk) => void replies.push(...chunk);

  client.kafka.sendBytes(Buffer.concat([Uint8Array.of(0, 0, 0, message.length), message]));
  await node.time.advance(50);
  Reflect.deleteProperty(client.kafka, 'data');

  expect(replies).toEqual([0, 0, 0, 0]);
  expect(await client.isServed()).toBe(true);
});

test('FAULT-138 before its login, a connection gets little memory, few requests and little time', async () => {
  const [large, huge, busy, silent] = [await connect(), await connect(), await connect(), await connect()];
  const size = Buffer.alloc(4 + ungrantedFrameBytesMax);
  size.writeInt32BE(ungrantedFrameBytesMax + 1);

  large.kafka.sendBytes(size);
  // The start of a Produce request above socket.request.max.bytes.
  huge.kafka.sendBytes(Uint8Array.of(127, 0, 0, 0, 0, 0, 0, 9));
  for (let sent = 0; sent < requestsBeforeLoginMax; sent += 1)
    await node.settle(busy.kafka.send(ApiKey.ApiVersions, 0, {}));
  await expect(node.settle(busy.kafka.send(ApiKey.ApiVersions, 0, {}))).rejects.toThrow('closed');
  expect([large, huge, silent].map(({ kafka }) => kafka.isClosed)).toEqual([true, true, false]);
  await node.time.advance(loginMsMax + 1000);

  expect(silent.kafka.isClosed).toBe(true);
});

test('FAULT-154 a connection ends with its token, unless it logs in again', async () => {
  const [renewing, idle] = [await connect(), await connect()];
  const { sessionLifetimeMs } = await idle.bearer(tokenOf('service', 10_000));
  await renewing.bearer(tokenOf('service', 10_000));

  await node.time.advance(9000);
  await renewing.bearer(tokenOf('service', 10_000));
  expect(idle.kafka.isClosed).toBe(false);
  await node.time.advance(1100);

  expect(sessionLifetimeMs).toBeGreaterThan(9900);
  expect(sessionLifetimeMs).toBeLessThanOrEqual(10_000);
  expect(idle.kafka.isClosed).toBe(true);
  expect(await renewing.isServed()).toBe(true);
});

test('FAULT-154 a connection cannot change its user', async () => {
  const client = await connect();
  await client.bearer(tokenOf('service', 10_000));

  expect(await client.plain('alice', 'pässword')).toMatchObject(failed);
  expect(await client.isServed()).toBe(false);
});

test('FAULT-154 the deletion of a user ends its connections at once, and no others', async () => {
  await createUser(node, 'bob', 'secret');
  const [plain, scram, other] = [await connect(), await connect(), await connect()];
  await plain.plain('bob', 'secret');
  await scram.scram(256, 'bob', 'secret');
  await other.plain('alice', 'pässword');

  await node.settle(node.broker.services.users.delete(testCaller, 'bob'));
  await node.time.advance(10);

  expect([plain, scram, other].map(({ kafka }) => kafka.isClosed)).toEqual([true, true, false]);
});

test("Kafka's SCRAM APIs set, describe and delete a credential, which serves PLAIN too", async () => {
  const client = await connect();
  await client.plain('alice', 'pässword');
  const { kafka } = client;
  const salt = Buffer.alloc(16, 7);
  const saltedPassword = pbkdf2Sync('made by kafka', salt, 4096, 64, 'sha512');
  const alter = (request: object) =>
    node.settle(kafka.send(ApiKey.AlterUserScramCredentials, 0, { deletions: [], upsertions: [], ...request }));
  const describe = (...names: string[]) =>
    node.settle(
      kafka.send<DescribeUserScramCredentialsResponse>(ApiKey.DescribeUserScramCredentials, 0, {
        users: names.map((name) => ({ name })),
      }),
    );

  await alter({ upsertions: [{ name: 'carol', mechanism: 2, iterations: 4096, salt, saltedPassword }] });

  expect(await (await connect()).scram(512, 'carol', 'made by kafka')).toMatchObject(accepted);
  expect(await (await connect()).plain('carol', 'made by kafka')).toMatchObject(accepted);
  expect((await describe('carol', 'alice', 'alice')).results).toMatchObject([
    { user: 'carol', credentialInfos: [{ mechanism: 2, iterations: 4096 }] },
    { user: 'alice', errorCode: ErrorCode.DUPLICATE_RESOURCE },
  ]);
  await alter({ deletions: [{ name: 'carol', mechanism: 2 }] });
  expect((await describe('carol')).results).toMatchObject([{ errorCode: ErrorCode.RESOURCE_NOT_FOUND }]);
  expect((await describe()).results.map(({ user }) => user)).toEqual(['a,b=c', 'alice']);
});

test('FAULT-154 after connections.max.reauth.ms, a connection must log in again before its next request', async () => {
  const short = await startTestNode({ settings: { 'connections.max.reauth.ms': '5s' } });
  await listenWithSasl(short);
  await createUser(short, 'alice', 'secret');
  const [late, renewing] = [await SaslClient.connect(short), await SaslClient.connect(short)];
  for (const client of [late, renewing]) await client.plain('alice', 'secret');

  await short.time.advance(5000);
  await renewing.plain('alice', 'secret');

  expect([await late.isServed(), await renewing.isServed()]).toEqual([false, true]);
  await short.stop();
});
