/** INV-HOST-1 for all topics, also the internal ones. The hosts are those of the run, not those of the registrations. */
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
          report({
            invariant: 'INV-HOST-1',
            message: `${name}-${index}: two of the replicas ${kept.join(' ')} share a host`,
          });
      }
    }
  }
}
