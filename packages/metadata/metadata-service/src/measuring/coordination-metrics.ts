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
  single('keys', 'Keys of the coordination API in the whole cluster.', () => state().keys.size);
  single('key_bytes', 'Characters of the paths and bytes of the values of all keys together.', () => state().keyBytes);
  single(
    'sessions',
    'Sessions that are open in the whole cluster, those of brokers included.',
    () => state().sessions.size,
  );
  single(
    'candidates',
    'Candidates of all elections and locks, those that lead included.',
    () => state().candidates.size,
  );
  single('watches', 'Watches of keys and elections that are open on this node.', () => measured.watches);
  declareOutboxMetrics(metrics, state);
}
