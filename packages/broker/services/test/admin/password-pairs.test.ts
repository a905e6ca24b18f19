/** A user's two credentials, when Kafka's tools change one of them. */
import { pbkdf2Sync } from 'node:crypto';
import { ErrorCode } from '@ottla/base';
import {
  createUser,
  listenWithSasl,
  SaslClient,
  startTestNode,
  type TestNode,
  testCaller,
} from '@ottla/broker/testing';
import { afterEach, expect, test } from 'vitest';
import type { SaltedChange } from '../../src/admin/users-service.ts';

let node: TestNode;
let hosts = 0;
afterEach(() => node.stop());

async function start(mechanisms = 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512'): Promise<void> {
  node = await startTestNode({ settings: { 'sasl.enabled.mechanisms': mechanisms } });
  await listenWithSasl(node);
}

function setting(bits: 256 | 512, password: string): SaltedChange {
  const salt = Buffer.alloc(16, 7);
  const saltedPassword = pbkdf2Sync(password, salt, 4096, bits / 8, `sha${bits}`);
  return { kind: 'set', user: 'alice', mechanism: bits / 256, salt, iterations: 4096, saltedPassword };
}

const deleting = (bits: 256 | 512): SaltedChange => ({ kind: 'delete', user: 'alice', mechanism: bits / 256 });

async function alter(...changes: SaltedChange[]): Promise<void> {
  const results = await node.settle(node.broker.services.users.alter(testCaller, changes));
  expect(results.get('alice')?.code).toBe(ErrorCode.NONE);
}

/** The kinds of login that accept the password. */
async function opened(password: string): Promise<string[]> {
  const { authenticator } = node.broker.admission;
  const open: string[] = [];
  for (const mechanism of authenticator.settings.mechanisms) {
    const client = await SaslClient.connect(node, `client-${++hosts}`);
    const bits = mechanism === 'SCRAM-SHA-256' ? 256 : 512;
    const response = mechanism === 'PLAIN' ? client.plain('alice', password) : client.scram(bits, 'alice', password);
    if ((await response).errorCode === ErrorCode.NONE) open.push(mechanism);
  }
  const request = { listener: 'http', security: { protocol: 'SASL_SSL' }, host: password, port: 1 } as const;
  const authorization = `Basic ${btoa(`alice:${password}`)}`;
  const { caller } = await node.settle(authenticator.authenticate({ ...request, authorization }));
  return caller === undefined ? open : [...open, 'Basic'];
}

test.each([256, 512] as const)(
  'a new password for SHA-%i ends the old one everywhere, also after a restart',
  async (bits) => {
    await start();
    await createUser(node, 'alice', 'old');
    await node.restart();
    await listenWithSasl(node);
    expect(await opened('old')).toHaveLength(4);

    await alter(setting(bits, 'new'));

    expect(await opened('old')).toEqual([]);
    expect(await opened('new')).toEqual(['PLAIN', `SCRAM-SHA-${bits}`, 'Basic']);
    const changed = node.logger.events.filter(({ event }) => event === 'audit.changed');
    expect(changed.at(-1)?.fields).toMatchObject({ action: 'credential.delete', target: 'alice' });
  },
);

test('the deletion of one credential of a pair ends the other', async () => {
  await start();
  await createUser(node, 'alice', 'old');

  await alter(deleting(512));

  expect(await opened('old')).toEqual([]);
});

test("credentials from Kafka's tools stay independent", async () => {
  await start();
  await createUser(node, 'alice', 'old');
  await alter(setting(256, 'one'), setting(512, 'one'));

  await alter(setting(512, 'two'));
  await alter(deleting(512));

  expect(await opened('one')).toEqual(['PLAIN', 'SCRAM-SHA-256', 'Basic']);
});

test.each([
  ['SCRAM-SHA-512', []],
  ['PLAIN,SCRAM-SHA-512', []],
  ['PLAIN', ['PLAIN', 'Basic']],
])('with only %s enabled, a credential for SHA-256 opens %j', async (mechanisms, expected) => {
  await start(mechanisms);
  await alter(setting(256, 'old'), setting(512, 'new'));

  expect(await opened('old')).toEqual(expected);
  await alter(deleting(512));
  expect(await opened('old')).toEqual(expected);
});
