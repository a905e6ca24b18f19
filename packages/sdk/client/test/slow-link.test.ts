/** A worker whose deliveries and confirmations are long on their way. */
import type { RpcNetwork } from '@ottla/base';
import { expect, test } from 'vitest';
import { Client } from '../src/index.ts';
import { cluster, kept, logged, online, settle, useCluster } from './contract-rig.ts';

useCluster();

function slowClient(delayMs: number): Client {
  const { rpc, timers } = cluster.clientPlatform;
  const channel: RpcNetwork['channel'] = (channelOptions) => {
    const real = rpc.channel(channelOptions);
    return {
      unary: (method, request, options) => real.unary(method, request, options),
      open: (method, handler, options) =>
        real.open(
          method,
          method.path.endsWith('/Work')
            ? { ...handler, message: (...values) => void timers.after(delayMs, () => handler.message(...values)) }
            : handler,
          options,
        ),
      close: () => real.close(),
    };
  };
  return kept(new Client({ ...online(), platform: { ...cluster.clientPlatform, rpc: { ...rpc, channel } } }));
}

test.each([
  [5_000, 500],
  [5_000, 1_400],
  [30_000, 2_000],
])('with a lock of %i ms, a job runs although each response takes %i ms', async (lockDuration, delayMs) => {
  const name = `slow-${delayMs}`;
  const options = { lockDuration, keepResults: '1h' } as const;
  const queue = await kept(new Client(online())).queue(name, options);
  const id = await settle(queue.add('render'));

  (await slowClient(delayMs).queue(name, options)).work(({ attempt }) => attempt);

  expect(await settle(queue.result(id, { timeout: '1m' }).catch(() => logged))).toBe(1);
});
