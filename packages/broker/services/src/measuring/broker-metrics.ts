/** All metrics of the broker, declared once. */
import type { Clock, Metrics } from '@ottla/base';
import { TrafficMetrics } from '@ottla/partitions';
import { RefusalMetrics } from './refusal-metrics.ts';
import { RequestMetrics } from './request-metrics.ts';

export class BrokerMetrics {
  readonly requests: RequestMetrics;
  readonly traffic: TrafficMetrics;
  readonly refusals: RefusalMetrics;

  constructor(metrics: Metrics, clock: Clock) {
    this.requests = new RequestMetrics(metrics, clock);
    this.traffic = new TrafficMetrics(metrics);
    this.refusals = new RefusalMetrics(metrics);
  }
}
