import { emptyImage, type MetadataImage } from '@ottla/metadata-core';
import { membershipOf, type NodeId } from '@ottla/raft-core';
import { expect, test } from 'vitest';
import { NodeIds } from '../../src/quorum/node-ids.ts';

const first = 1 as NodeId;
const membership = membershipOf({ voters: [first], learners: [], labels: new Map([[first, 'a:9094']]) });

test.each([
  ['a single node', { replicas: [1] }, [1, 2, 3, 2, 4]],
  ['a recovered node that misses a replica', { replicas: [3] }, [1, 4, 5, 4, 6]],
  [
    'a node that was restored for three',
    { replicas: [1, 12, 11], reassignment: { adding: [12, 11] } },
    [1, 11, 12, 11, 13],
  ],
])('%s gives each address its own id', (_, partition, expected) => {
  const image = { ...emptyImage, topics: new Map([['t', { partitions: [partition] }]]) } as unknown as MetadataImage;
  const ids = new NodeIds();

  expect(['a', 'b', 'c', 'b', 'd'].map((host) => ids.assign(`${host}:9094`, membership, image))).toEqual(expected);
});
