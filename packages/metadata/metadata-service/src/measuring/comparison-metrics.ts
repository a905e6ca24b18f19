/** The metrics by which operators compare the metadata of nodes. */
import { declareValue, type Metrics } from '@ottla/base';
import type { ChecksumHistory } from '../comparison/checksum-history.ts';

export function declareComparisonMetrics(metrics: Metrics, checksums: ChecksumHistory, differs: () => boolean): void {
  declareValue(
    metrics,
    'ottla_metadata_checksum',
    "The checksum of this node's metadata. It is the same on all nodes with the same ottla_metadata_checksum_position.",
    () => checksums.latest.checksum,
  );
  declareValue(
    metrics,
    'ottla_metadata_checksum_position',
    'The last position in the metadata log that ottla_metadata_checksum covers.',
    () => checksums.latest.position,
  );
  declareValue(
    metrics,
    'ottla_metadata_differs',
    '1 if this node serves no clients because its metadata differs from the rest of the cluster, otherwise 0. /readyz gives the reason.',
    () => Number(differs()),
  );
}
