/** Limits the rate of the requests to the source's schema registry. */
import { wait } from '@ottla/base';
import { registryPauseMsMax, registryRefusalsMax, registryResponsesToRecover } from '../plans/limits.ts';
import type { HttpGet, SyncContext } from './sync-context.ts';

type RegistryPorts = Pick<SyncContext, 'httpGet' | 'clock' | 'timers'>;

/**
 * Wraps `httpGet` in a rate limit. After status 429, all requests pause and continue at half the rate, as other clients share the quota.
 */
export function pacedGet({ httpGet, clock, timers }: RegistryPorts, requestsPerSecond: number): HttpGet {
  const gapMsMin = 1000 / requestsPerSecond;
  let gapMs = gapMsMin;
  let servedInRow = 0;
  let nextMs = 0;
  let pauses = 0;
  return async (url, options) => {
    for (let attempt = 1; ; attempt += 1) {
      while (clock.monotonicMs() < nextMs) await wait(timers, Math.ceil(nextMs - clock.monotonicMs()));
      nextMs = clock.monotonicMs() + gapMs;
      const pausesBefore = pauses;
      const response = await httpGet(url, options);
      servedInRow = response.status === 429 ? 0 : servedInRow + 1;
      if (servedInRow === registryResponsesToRecover) {
        servedInRow = 0;
        gapMs = Math.max(gapMsMin, gapMs / 2);
      }
      if (response.status !== 429 || attempt === registryRefusalsMax) return response;
      // Slow down only once for requests that were in flight together. Another of them has already started the pause.
      if (pauses > pausesBefore) continue;
      pauses += 1;
      gapMs = Math.min(1000, 2 * gapMs);
      nextMs = clock.monotonicMs() + Math.min(registryPauseMsMax, 1000 * (Number(response.retryAfter) || attempt));
    }
  };
}
