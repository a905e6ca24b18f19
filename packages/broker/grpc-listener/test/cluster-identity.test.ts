import { type ClusterState, emptyImage, type MetadataImage, type StandbyState } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { identityOf, whyClusterChanged } from '../src/cluster-identity.ts';

function cluster(state: Partial<ClusterState>, era?: number): MetadataImage {
  const standby = era === undefined ? undefined : ({ phase: 'primary', era } as StandbyState);
  return { ...emptyImage, cluster: { clusterId: 'east', metadataLevel: 13, ...state }, standby };
}

const east = cluster({ bootstrapId: 'a' });
const west = cluster({ clusterId: 'west', bootstrapId: 'b', originClusterId: 'east' }, 1);

test.each<[string, boolean, MetadataImage, MetadataImage]>([
  ['an upgrade', false, cluster({}), east],
  ['a pairing', false, east, cluster({ bootstrapId: 'a' }, 0)],
  ['a switch', false, east, west],
  ['a switch back', false, west, cluster({ bootstrapId: 'a' }, 2)],
  ['a switch back to a rebuilt site', false, east, cluster({ bootstrapId: 'c' }, 2)],
  ['an empty node with the same id', true, east, cluster({ bootstrapId: 'c' })],
  ['an empty node with another id', true, cluster({}), cluster({ clusterId: 'other' })],
  ['an empty node in place of the lost primary', true, west, cluster({ bootstrapId: 'c' })],
  ['a restored primary', true, cluster({ bootstrapId: 'a' }, 2), cluster({ bootstrapId: 'c' }, 2)],
])('%s is a change of cluster: %s', (_, isChange, before, after) => {
  expect(whyClusterChanged(after, identityOf(before)) !== undefined).toBe(isChange);
});
