import { silentLogger } from '@ottla/base';
import { expect, test } from 'vitest';
import { ExpectedCluster, type SeenCluster } from '../src/cluster/expected-cluster.ts';

const servers = ['a', 'b'].map((host) => ({ host, port: 1 }));
const open = (clusterId: string, pairId?: string): SeenCluster => ({ clusterId, pairId, isPrimary: true });
const closed = (clusterId: string, pairId: string): SeenCluster => ({ clusterId, pairId, isPrimary: false });

/** The client after these comparisons. An address that a comparison lacks was silent. */
function after(...comparisons: readonly (readonly SeenCluster[])[]) {
  const warnings: unknown[] = [];
  const expected = new ExpectedCluster(servers, { ...silentLogger, warn: (_, fields) => void warnings.push(fields) });
  for (const seen of comparisons) expected.learn(seen);
  return { metadata: expected.metadata, warnings };
}

test('only a client with several addresses lists them', () => {
  const many = Array.from({ length: 500 }, () => servers).flat();

  expect(new ExpectedCluster(servers.slice(1), silentLogger).metadata).toBeUndefined();
  expect(after().metadata).toEqual({ 'ottla-bootstrap-servers': 'a:1,b:1' });
  expect(new ExpectedCluster(many, silentLogger).metadata).toEqual({ 'ottla-bootstrap-servers': '*' });
});

test.each<[string, SeenCluster[][]]>([
  ['both sites', [[closed('east', 'east'), open('west', 'east')]]],
  ['a new standby and its primary', [[closed('north', ''), open('west', 'east')]]],
  ['an empty cluster with the id of the lost site', [[open('east'), open('west', 'east')]]],
  ['a site, and later only an empty cluster', [[open('west', 'east')], [open('new')]]],
  ['its cluster, and later the successor of that', [[open('east')], [open('west', 'east')]]],
  ['a failover', [[open('east', 'east')], [open('west', 'east')]]],
  ['a second primary of the pair', [[open('west', 'east')], [open('east', 'east'), open('west', 'east')]]],
])('a client keeps to the primary of the pair if it has seen %s', (_, comparisons) => {
  expect(after(...comparisons).metadata).toEqual({ 'ottla-expected-pair': 'east', 'ottla-expected-cluster': 'west' });
});

test('a client may use each of two unrelated clusters, and warns once', () => {
  const both = [open('one'), open('two')];

  expect(after(both, both, [open('two')])).toMatchObject({
    metadata: { 'ottla-expected-unpaired': '1' },
    warnings: [{ clusters: 'one,two', uses: 'any of them' }],
  });
  expect(after([closed('east', 'east'), open('west', 'east')]).warnings).toEqual([]);
});

test('a client whose addresses all lead to one site expects nothing', () => {
  const expected = new ExpectedCluster(servers, silentLogger);

  expected.learn([open('east', 'east')]);
  expected.learn([open('east', 'east'), open('east', 'east')], true);

  expect(expected.metadata).toBeUndefined();
});
