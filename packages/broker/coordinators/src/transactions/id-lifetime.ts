/** For how long a coordinator keeps a transactional id that has no open transaction. */
import { isPooledId } from '@ottla/base';
import { pooledIdExpirationMs } from '../limits.ts';

/** `configuredMs` is `transactional.id.expiration.ms`. */
export function idExpirationMsOf(transactionalId: string, configuredMs: number): number {
  return isPooledId(transactionalId) ? Math.min(configuredMs, pooledIdExpirationMs) : configuredMs;
}

/**
 * Whether the id may be forgotten before it expires, to make room. That fences its producer, so it never applies to an id that a user has
 * chosen. The second form is that of pools up to version 0.7.0, which fail one transaction before they replace a lost id.
 */
export function isEvictable(transactionalId: string): boolean {
  return isPooledId(transactionalId) || /^ottla-tx-[0-9a-f]{32}$/.test(transactionalId);
}
