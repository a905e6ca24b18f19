/** The metrics by which operators compare the metadata of nodes. */
import type { Metrics } from '@ottla/base';
import type { ChecksumHistory } from '../comparison/checksum-history.ts';

export function declareComparisonMetrics(metrics: Metrics, checksums: ChecksumHistory, differs: () => boolean): void {
  metrics.reading(
    {
      name: 'ottla_metadata_checksum',
      help: 'The checksum of the metadata of this node. It is equal on all nodes with the same ottla_metadata_checksum_position.',
    },
    (report) => report(checksums.latest.checksum),
  );
  metrics.reading(
    {
      name: 'ottla_metadata_checksum_position',
      help: 'The position in the metadata log up to which ottla_metadata_checksum reaches.',
    },
    (report) => report(checksums.latest.position),
  );
  metrics.reading(
    {
      name: 'ottla_metadata_differs',
      help: '1 if this node serves no clients because its metadata differs from that of its cluster, otherwise 0. /readyz has the reason.',
    },
    (report) => report(Number(differs())),
  );
}
