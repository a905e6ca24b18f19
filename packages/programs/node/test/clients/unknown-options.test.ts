/** Every client warns of options that it ignores, on standard error unless it has a logger. */
import { Admin } from '@ottla/admin';
import { silentLogger } from '@ottla/base';
import type { ClientOptions } from '@ottla/client-core';
import { Consumer } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { expect, test } from 'vitest';

type Client = new (options: ClientOptions) => { close(): Promise<void> };

async function adviceOf(Made: Client, options: object): Promise<unknown[]> {
  const advice: unknown[] = [];
  await new Made({
    ...options,
    logger: { ...silentLogger, warn: (_, fields) => advice.push(fields?.['advice']) },
  }).close();
  return advice;
}

test.each<[string, Client]>([
  ['Producer', Producer],
  ['Consumer', Consumer],
  ['Admin', Admin],
  ['Coordination', Coordination],
])('%s names the option that is meant', async (name, Made) => {
  const options = { 'client.id': 'c', requestTimoutMs: 1, ssl: false, colour: 1, unset: undefined };

  expect(await adviceOf(Made, { ...options, retryBackoffMs: 1 })).toEqual([
    `new ${name} ignores this option; use the option clientId`,
    `new ${name} ignores this option; did you mean requestTimeoutMs?`,
    `new ${name} ignores this option; use the option tls`,
    expect.stringContaining('its options are client, bootstrapServers, clientId'),
  ]);
  await expect(adviceOf(Made, { brokers: ['a:1'] })).rejects.toThrow('use the option bootstrapServers');
  await expect(adviceOf(Made, { ssl: true })).rejects.toThrow('use the option tls');
});

test("the producer knows KafkaJS's names", async () => {
  expect(await adviceOf(Producer, { idempotent: true })).toEqual([expect.stringContaining('enableIdempotence')]);
});

test('the addresses of KafkaJS are only a warning if the client has its own', async () => {
  expect(await adviceOf(Producer, { brokers: ['a:1'], bootstrapServers: '127.0.0.1:1' })).toEqual([
    'new Producer ignores this option; use the option bootstrapServers',
  ]);
});

test("KafkaJS's argument of send is refused with the remedy", async () => {
  await using producer = new Producer({ bootstrapServers: '127.0.0.1:1' });

  await expect(producer.send({ topic: 't', messages: [{ value: 'a' }] } as never)).rejects.toThrow('use sendMany');
});
