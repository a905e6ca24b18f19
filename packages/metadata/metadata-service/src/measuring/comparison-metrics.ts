/** The metrics by which operators compare the metadata of nodes. */
import type { Metrics } from '@ottla/base';
import type { ChecksumHistory } from '../comparison/checksum-history.ts';

export function declareComparisonMetrics(metrics: Metrics, checksums: ChecksumHistory, differs: () => boolean): void {
  metrics.reading(
    {
      name: 'ottla_metadata_checksum',
      help: "The checksum of this node's metadata. It is the same on all nodes with the same ottla_metadata_checksum_position.",
    },
    (report) => report(checksums.latest.checksum),
  );
  metrics.reading(
    {
      name: 'ottla_metadata_checksum_position',
      help: 'The last position in the metadata log that ottla_metadata_checksum covers.',
    },
    (report) => report(checksums.latest.position),
  );
  metrics.reading(
    {
      name: 'ottla_metadata_differs',
      help: '1 if this node serves no clients because its metadata differs from the rest of the cluster, otherwise 0. /readyz gives the reason.',
    },
    (report) => report(Number(differs())),
  );
}
