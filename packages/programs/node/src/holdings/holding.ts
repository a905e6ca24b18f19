/**
 * A *holding* is something that a client of `node.connect()` has in the cluster, and that others would have to wait for if the client
 * died. Such a client dies with its node, so the next start releases its holdings instead of waiting for their timeouts.
 *
 * Each holding names its holder exactly: by a random id, by one that is never reused, or by an epoch. So an outdated holding releases
 * nothing of another client.
 */
export type Holding = MemberHolding | WorkerHolding | SessionHolding | TransactionHolding;

/** The partitions of a consumer. */
export interface MemberHolding {
  readonly kind: 'member';
  readonly groupId: string;
  readonly memberId: string;
  /** Empty unless the member is static. */
  readonly instanceId: string;
}

/** The locked jobs of a worker. */
export interface WorkerHolding {
  readonly kind: 'worker';
  readonly groupId: string;
  readonly topic: string;
  readonly memberId: string;
  readonly workerId: number;
}

/** The locks, leaderships and ephemeral keys of a coordination session. */
export interface SessionHolding {
  readonly kind: 'session';
  readonly sessionId: number;
}

/** The open transaction of a producer, if it has one. */
export interface TransactionHolding {
  readonly kind: 'transaction';
  readonly transactionalId: string;
  /** Another process can take a chosen id over. Undefined for the random id of a pool, so its transactions cause no write to the file. */
  readonly producer?: { readonly producerId: number; readonly producerEpoch: number };
}

/** A holding replaces an earlier one with the same key. */
export function keyOf(holding: Holding): string {
  if (holding.kind === 'session') return `session ${holding.sessionId}`;
  return `${holding.kind} ${holding.kind === 'transaction' ? holding.transactionalId : holding.memberId}`;
}
