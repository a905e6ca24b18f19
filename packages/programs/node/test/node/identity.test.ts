import type { FileSystem, Randomness } from '@ottla/base';
import { createMemoryFileSystem } from '@ottla/platform-node';
import { beforeEach, describe, expect, it } from 'vitest';
import { markInitialised, takeIdentity } from '../../src/node/identity/identity.ts';

const emptyMembership = { nodeId: undefined, clusterId: undefined };
let next = 0;
const counting: Randomness = {
  uint32: () => (next += 1),
  fill: (target) => {
    for (let at = 0; at < target.length; at += 1) target[at] = next += 1;
  },
  stream: () => counting,
};

let files: FileSystem;
beforeEach(async () => {
  files = createMemoryFileSystem();
  await files.makeDirectory('/data');
});

const write = async (path: string, text: string): Promise<void> => {
  const file = await files.open(path, 'write');
  await file.write([new TextEncoder().encode(text)], 0);
  await file.close();
};

describe('the identity of a data directory', () => {
  it('is created once and remains', async () => {
    const first = await takeIdentity(files, counting, '/data', emptyMembership);
    await markInitialised(files, '/data', first);

    const second = await takeIdentity(files, counting, '/data', emptyMembership);

    expect(second).toEqual({ ...first, initialised: true });
    expect(first.clusterId).toMatch(/^[A-Za-z0-9_][A-Za-z0-9_-]{21}$/);
  });

  it('does not match another cluster or another node', async () => {
    await takeIdentity(files, counting, '/data', { nodeId: 3, clusterId: 'mine' });

    const otherCluster = takeIdentity(files, counting, '/data', { nodeId: 3, clusterId: 'theirs' });
    const otherNode = takeIdentity(files, counting, '/data', { nodeId: 4, clusterId: 'mine' });

    await expect(otherCluster).rejects.toThrow('belongs to cluster mine, not to theirs');
    await expect(otherNode).rejects.toThrow('belongs to node 3, not to node 4');
  });

  it.each(['007', '7.0', '0x7', '7'])('of cluster 7 opens with cluster.id %s, the same number', async (clusterId) => {
    const first = await takeIdentity(files, counting, '/data', { nodeId: 1, clusterId: '7' });

    const second = await takeIdentity(files, counting, '/data', { nodeId: 1, clusterId });

    expect(second).toEqual(first);
    await expect(takeIdentity(files, counting, '/data', { nodeId: 1, clusterId: '70' })).rejects.toThrow('not to 70');
  });

  it('is not created in a directory with data', async () => {
    await files.makeDirectory('/data/logs');

    await expect(takeIdentity(files, counting, '/data', emptyMembership)).rejects.toThrow(
      'the owner of the data is unknown',
    );
  });

  it('is created on new volumes, which have only lost+found', async () => {
    for (const mount of ['/data', '/data/logs', '/data/metadata']) await files.makeDirectory(`${mount}/lost+found`);

    expect((await takeIdentity(files, counting, '/data', emptyMembership)).nodeId).toBe(1);

    await files.remove('/data/node.json');
    await write('/data/logs/data', 'x');
    await expect(takeIdentity(files, counting, '/data', emptyMembership)).rejects.toThrow('has logs/ but no node.json');
  });

  it.each(['{', '{"version":2}', '{"version":1,"nodeId":"x"}', ''])('is not guessed from %j', async (text) => {
    await write('/data/node.json', text);

    await expect(takeIdentity(files, counting, '/data', emptyMembership)).rejects.toThrow('is not a node identity');
  });
});
