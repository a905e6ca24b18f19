import { RequestFailedError } from '@ottla/client-core';
import { expect, test } from 'vitest';
import { JointMetadata } from '../src/joint-metadata.ts';

function setUp(during: () => void = () => undefined) {
  const requests: string[] = [];
  const metadata = new JointMetadata(async (names) => {
    requests.push(names.join());
    if (requests.length === 1) during();
    if (names.includes('huge')) throw new RequestFailedError('the response is too large');
    const topics = names.map((name) => ({ name, topicId: '', internal: false, partitions: [] }));
    return { clusterId: '', controllerId: 1, nodes: [], topics };
  });
  const read = async (...names: string[]) => (await metadata.read(names)).topics.map(({ name }) => name);
  return { requests, read };
}

test('parts that ask during a request share the next one, and each gets only its topics', async () => {
  const later: Promise<string[]>[] = [];
  const { requests, read } = setUp(() => later.push(read('a'), read('a', 'b'), read('c')));

  await read('a');

  expect(await Promise.all(later)).toEqual([['a'], ['a', 'b'], ['c']]);
  expect(requests).toEqual(['a', 'a,b,c']);
});

test('a request that is refused for the topic of one part fails only that part', async () => {
  const { read } = setUp();

  const results = await Promise.allSettled([read('huge'), read('a')]);

  expect(results).toMatchObject([{ status: 'rejected' }, { value: ['a'] }]);
});
