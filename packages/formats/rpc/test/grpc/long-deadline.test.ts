/** A deadline beyond the maximum of a timer does not expire immediately. */
import { expect, onTestFinished, test } from 'vitest';
import { dropLongDeadline } from '../../src/grpc/long-deadline.ts';
import { createGrpcNetwork, healthService } from '../../src/index.ts';
import { clock, timers } from '../real-ports.ts';

const host = '127.0.0.1';
const dayMs = 24 * 3_600_000;

test('a call with a deadline in 30 days succeeds', async () => {
  const network = createGrpcNetwork({ clock, timers });
  const limits = {
    messageBytesMax: 10_000,
    streamsPerConnectionMax: 10,
    connectionsMax: 10,
    healthAndReflection: true,
  };
  const listener = await network.listen({ host, port: 0, ...limits }, []);
  const channel = network.channel({ host, port: listener.address.port, messageBytesMax: 10_000 });
  onTestFinished(async () => {
    channel.close();
    await listener.close(0);
  });

  const response = await channel.unary(healthService.check, { service: '' }, { deadlineMs: 30 * dayMs });

  expect(response.status).toBe(1);
});

test.each([
  ['24H', '24H'],
  ['2147483S', '2147483S'],
  ['2147484S', undefined],
  ['720H', undefined],
  ['99999999n', '99999999n'],
  ['soon', 'soon'],
])('the header %s becomes %s', (text, left) => {
  const headers = { 'grpc-timeout': text };
  dropLongDeadline(headers);
  expect(headers['grpc-timeout']).toBe(left);
});
