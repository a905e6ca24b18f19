/**
 * Checks that no two replicas of a partition share a host, whether a running move completes or is cancelled (INV-HOST-1). It uses the true
 * hosts of the simulated machines, and not those that the brokers have registered.
 */
import type { MetadataImage } from '@ottla/metadata-core';
import type { ClusterInvariant, ClusterView } from './cluster-invariant.ts';

export class SeparateHosts implements ClusterInvariant {
  readonly #checked = new WeakSet<MetadataImage['topics']>();

  inspect(view: ClusterView): void {
    for (const { machine } of view.members) {
      const topics = machine.node?.metadata.image().topics;
      if (topics === undefined || this.#checked.has(topics)) continue;
      this.#checked.add(topics);
      check(topics, view);
    }
  }
}

function check(topics: MetadataImage['topics'], { members, report }: ClusterView): void {
  for (const { name, partitions } of topics.values()) {
    for (const [index, { replicas, reassignment }] of partitions.entries()) {
      for (const dropped of [reassignment?.adding ?? [], reassignment?.removing ?? []]) {
        const kept = replicas.filter((id) => !dropped.includes(id));
        if (new Set(kept.map((id) => members[id - 1]?.hostId)).size < kept.length)
          report('INV-HOST-1', `${name}-${index}: two of the replicas ${kept.join(' ')} share a host`);
      }
    }
  }
}
