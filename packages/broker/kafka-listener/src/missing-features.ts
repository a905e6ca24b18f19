/** Tells the operator which features Kafka clients need that this broker lacks. Most clients hide the reason of such an error. */
import type { Logger } from '@ottla/base';
import type { Caller } from '@ottla/login';
import { missingFeatureClientsMax } from './limits.ts';

export type MissingFeature = 'share groups';

/** Logs one line for each client id and feature, however often the client tries again. */
export class MissingFeatures {
  readonly #logger: Logger;
  readonly #logged = new Set<string>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  requested(feature: MissingFeature, { clientId = '', host }: Caller): void {
    const key = `${feature}:${clientId}`;
    if (this.#logged.has(key) || this.#logged.size >= missingFeatureClientsMax) return;
    this.#logged.add(key);
    this.#logger.warn('kafka.feature_missing', {
      feature,
      clientId,
      remote: host,
      reason: `Ottla has no ${feature} yet`,
    });
  }
}
