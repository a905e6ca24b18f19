/** For how long a coordinator keeps a transactional id that has no open transaction. */
import { isPooledId } from '@ottla/base';
import { pooledIdExpirationMs } from '../limits.ts';

/** `configuredMs` is `transactional.id.expiration.ms`. */
export function idExpirationMsOf(transactionalId: string, configuredMs: number): number {
  return isPooledId(transactionalId) ? Math.min(configuredMs, pooledIdExpirationMs) : configuredMs;
}
