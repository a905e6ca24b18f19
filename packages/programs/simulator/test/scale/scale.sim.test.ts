import { expect, test } from 'vitest';
import { clusterPlants } from '../../src/cluster/plants/plants.ts';
import { checkPlacement } from '../../src/scale/placement.ts';
import { simulateScale } from '../../src/scale/simulate-scale.ts';

const small = {
  seed: 1,
  racks: 3,
  hostsPerRack: 1,
  brokersPerHost: 2,
  topics: 2,
  partitionsPerTopic: 24,
  writtenEvery: 1,
};

test('a small cluster keeps its records through the loss of a rack and a rolling restart', async () => {
  const { violations, acknowledgedRecords } = await simulateScale(small);

  expect(violations).toEqual([]);
  expect(acknowledgedRecords).toBeGreaterThan(2 * 48);
}, 120_000);

test('the run finds the records that only a leader in the lost rack had', async () => {
  const { violations } = await simulateScale({
    ...small,
    plant: clusterPlants.find(({ name }) => name === 'leader-alone-acknowledges'),
  });

  expect(violations.map(({ invariant }) => invariant)).toContain('unseen');
}, 120_000);

test('two replicas in one rack and a broker without replicas are violations', () => {
  const brokers = [1, 2, 3, 4].map((id) => ({ id, rack: id % 3 }));

  const messages = checkPlacement([{ replicas: [1, 2, 4] }], brokers).map(({ message }) => message);

  expect(messages).toContain('the replicas 1,2,4 are in 2 racks');
  expect(messages).toContain('broker 3 has 0 replicas, and the average is 0.75');
});
