/** The text that a node prints when it is ready. */
import { expect, test } from 'vitest';
import { banner, type Node, resolveNodeSettings } from '../../src/index.ts';
import { singleNodeWarnings } from '../../src/node/cluster-warnings.ts';

function settingsOf(texts: Record<string, string>) {
  return resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);
}

const node = {
  nodeId: 1,
  clusterId: 'c',
  host: '::1',
  ports: { kafka: 1, grpc: 2, peer: 3, http: 4 },
  remarks: [] as readonly string[],
} as Node;

test('the peer port is printed for a cluster of several nodes, and IPv6 addresses are in brackets', () => {
  const several = banner(
    node,
    settingsOf({ 'node.id': '1', 'cluster.id': 'c', 'metadata.nodes': '1@[::1]:3,2@h:9', 'peer.port': '3' }),
  );
  const alone = banner(node, settingsOf({}));

  expect(several).toContain('  other nodes    [::1]:3\n');
  expect(several).toContain('http://[::1]:4/readyz');
  expect(alone).not.toContain('other nodes');
});

test('a new single-node cluster with a given id prints a warning, others do not', () => {
  const remarks = singleNodeWarnings(settingsOf({ 'cluster.id': 'c' }), true);

  expect(banner({ ...node, remarks }, settingsOf({ 'cluster.id': 'c' }))).toMatch(/alone: .* one node; .*--join/);
  expect(singleNodeWarnings(settingsOf({ 'node.id': '4' }), true)).toHaveLength(1);
  expect(singleNodeWarnings(settingsOf({ 'cluster.id': 'c' }), false)).toEqual([]);
  expect(singleNodeWarnings(settingsOf({}), true)).toEqual([]);
  expect(singleNodeWarnings(settingsOf({ 'node.id': '1', 'metadata.nodes': '1@h:9094' }), true)).toEqual([]);
});

test('the banner explains why the console is off, and what turns it on', () => {
  expect(banner(node, settingsOf({ host: '0.0.0.0' }))).toMatch(/web console +off, because .*set http\.api=on/);
  expect(banner(node, settingsOf({ host: '0.0.0.0', 'http.api': 'on' }))).toMatch(/web console +http:/);
});
