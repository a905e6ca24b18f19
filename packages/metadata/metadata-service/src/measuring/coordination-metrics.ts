/** The metrics of sessions, keys, elections and watches on this node, read at each scrape. */
import type { Metrics } from '@ottla/base';
import type { MetadataImage } from '@ottla/metadata-core';
import { declareOutboxMetrics } from './outbox-metrics.ts';

/** The source of the metrics. */
export interface MeasuredCoordination {
  readonly watches: number;
  image(): MetadataImage;
}

export function declareCoordinationMetrics(metrics: Metrics, measured: MeasuredCoordination): void {
  const single = (name: string, help: string, read: () => number): void => {
    metrics.reading({ name: `ottla_coordination_${name}`, help }, (report) => report(read()));
  };
  const state = (): MetadataImage['coordination'] => measured.image().coordination;
  single('keys', 'Coordination keys in the whole cluster.', () => state().keys.size);
  single(
    'key_bytes',
    'Total size of all coordination keys: the characters in their paths plus the bytes in their values.',
    () => state().keyBytes,
  );
  single('sessions', 'Open sessions in the whole cluster, including broker sessions.', () => state().sessions.size);
  single(
    'candidates',
    'Candidates in all elections and locks, including the current leaders and lock holders.',
    () => state().candidates.size,
  );
  single('watches', 'Open key and election watches on this node.', () => measured.watches);
  declareOutboxMetrics(metrics, state);
}
