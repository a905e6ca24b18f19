/** Results carry the code of a problem. */
import type { RpcRegistration } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { createMemoryRpc, serveUnary, storageService, usesService } from '@ottla/rpc';
import { createVirtualPlatform } from '@ottla/testing';
import { expect, test } from 'vitest';
import { Admin } from '../src/index.ts';

const listening = {
  messageBytesMax: 10_000_000,
  streamsPerConnectionMax: 100,
  connectionsMax: 100,
  healthAndReflection: false,
};

async function askNode<Result>(serves: RpcRegistration[], call: (admin: Admin) => Promise<Result>): Promise<Result> {
  const { compression, crc32c } = defaultClientPlatform();
  const platform = createVirtualPlatform(1, { rpc: ({ timers }) => createMemoryRpc({ timers }), compression, crc32c });
  await platform.rpc.listen({ host: 'one', port: 9093, ...listening }, serves);
  const admin = new Admin({ bootstrapServers: 'one:9093', platform });
  return platform.time.settle(call(admin).finally(() => admin.close()));
}

test.each([
  ['', undefined, undefined],
  ['the coordinator runs a version before ours', 'noMetadataLeader', 'noMetadataLeader'],
])(
  'uses that are incomplete because of "%s", sent with the code %s, have the code %s',
  async (incompleteBecause, incompleteCode, expected) => {
    const node = serveUnary(usesService.listUses, () => ({
      uses: [],
      featureLevel: 13,
      incompleteBecause,
      incompleteCode,
    }));

    const found = await askNode([node], (admin) => admin.uses.consequences('orders', { kind: 'delete' }));

    expect(found.incompleteCode).toBe(expected);
  },
);

test('a problem with the bucket has the code of its node', async () => {
  const nodes = [
    { id: 1, problem: '' },
    { id: 2, problem: 'objects of a new kind', problemCode: 'other' },
  ];
  const { describeStorage } = storageService;
  const node = serveUnary(describeStorage, () => ({ ...describeStorage.response.decode(new Uint8Array()), nodes }));

  const found = await askNode([node], (admin) => admin.storage.describe());

  expect(found.nodes.map(({ problemCode }) => problemCode)).toEqual([undefined, 'other']);
});
