import { expect, test } from 'vitest';
import { ExpectedCluster, type SeenCluster } from '../src/expected-cluster.ts';

const servers = ['a', 'b'].map((host) => ({ host, port: 1 }));
const at = (host: string, clusterId: string, pairId?: string): SeenCluster => ({
  address: `${host}:1`,
  clusterId,
  pairId,
});

/** The client after these comparisons. An address that a comparison lacks was silent. */
function after(...comparisons: readonly (readonly SeenCluster[])[]): ExpectedCluster {
  const expected = new ExpectedCluster(servers);
  for (const seen of comparisons) expected.learn(seen, seen.length === servers.length);
  return expected;
}

test('only a client with several addresses lists them', () => {
  expect(new ExpectedCluster(servers.slice(1)).header).toBeUndefined();
  expect(after().header).toEqual(['ottla-bootstrap-servers', 'a:1,b:1']);
  expect(new ExpectedCluster(Array.from({ length: 500 }, () => servers).flat()).header?.[1]).toBe('*');
});

test.each<[string, SeenCluster[][]]>([
  ['both sites', [[at('a', 'east', 'east'), at('b', 'west', 'east')]]],
  ['a site and a silent address', [[at('b', 'west', 'east')]]],
  ['a primary and a new standby', [[at('a', 'west', 'east'), at('b', 'north', '')]]],
  ['a site and an empty cluster with the id of the lost one', [[at('a', 'east'), at('b', 'west', 'east')]]],
  ['a site, and later only an empty cluster', [[at('b', 'west', 'east')], [at('a', 'new')]]],
  ['its cluster, and later the successor of that', [[at('a', 'east')], [at('b', 'west', 'east')]]],
  ['two clusters, which are then paired', [[at('a', 'east'), at('b', 'west')], [at('a', 'east', 'east')]]],
])('a client keeps to the pair if it has seen %s', (_, comparisons) => {
  expect(after(...comparisons)).toMatchObject({ header: ['ottla-expected-pair', 'east'], conflict: undefined });
});

test('a client stays with an unpaired cluster until another one has taken over its address', () => {
  const first = [at('a', 'one')];

  expect(after(first, [at('b', 'two')]).header).toEqual(['ottla-expected-cluster', 'one']);
  expect(after(first, [at('a', 'one'), at('b', 'two', 'two')]).header).toEqual(['ottla-expected-cluster', 'one']);
  expect(after(first, [at('a', 'two')]).header).toEqual(['ottla-expected-cluster', 'two']);
  expect(after([at('a', 'one'), at('b', 'one')]).header).toBeUndefined();
});

test('a new client uses neither of two unrelated clusters, also if one of them then stops', () => {
  const both = [at('a', 'one'), at('b', 'two')];

  for (const expected of [after(both), after(both, [at('b', 'two')])]) {
    expect(expected.conflict).toContain('a:1 to cluster one, b:1 to cluster two');
    expect(expected.header).toEqual(after().header);
  }
  expect(after([at('a', 'one', 'one'), at('b', 'two', 'two')]).conflict).toContain('not paired with each other');
});
