/**
 * The cluster sees only the worker's address, and bounds the logins of an address. So the worker shares them among its callers: the
 * logins of one user from one address are checked one at a time, and an address has a bounded number of users in flight.
 */

import { SerialQueue } from '@ottla/base';
import { HttpError } from '@ottla/http-guards';
import { restLoginsPerUserMax, restLoginUsersPerAddressMax } from '../limits.ts';

interface Queue {
  readonly checks: SerialQueue;
  count: number;
}

export class LoginTurns {
  /** By address, and then by user. */
  readonly #queues = new Map<string, Map<string, Queue>>();

  /** Throws an `HttpError` if a further check would exceed a limit. */
  admit(address: string, user: string): void {
    const users = this.#queues.get(address);
    const queue = users?.get(user);
    if (queue === undefined ? (users?.size ?? 0) < restLoginUsersPerAddressMax : queue.count < restLoginsPerUserMax)
      return;
    throw new HttpError(429, 'too many logins from your address wait for their check; try again', {
      headers: { 'retry-after': '1' },
    });
  }

  async inTurn<Result>(address: string, user: string, check: () => Promise<Result>): Promise<Result> {
    const users = this.#queues.getOrInsert(address, new Map());
    const queue = users.getOrInsert(user, { checks: new SerialQueue(), count: 0 });
    queue.count += 1;
    try {
      return await queue.checks.run(check);
    } finally {
      queue.count -= 1;
      if (queue.count === 0) users.delete(user);
      if (users.size === 0) this.#queues.delete(address);
    }
  }
}
