/** Deletes keys. Without `--force`, keys of running clients are not deleted. */
import { counted } from '@ottla/base';
import {
  type Condition,
  type Coordination,
  type Key,
  OttlaClientError,
  type TransactionResult,
} from '@ottla/coordination';
import { keysPerDeletion } from '../limits.ts';
import { missingKey } from './missing-key.ts';

/** Deletes one key. Fails if it does not exist, or if it belongs to a session and `force` is false. */
export async function deleteOne(coordination: Coordination, path: string, force: boolean): Promise<void> {
  const { held, results } = await coordination.transaction({
    conditions: force ? [] : [hasNoSession({ path })],
    operations: [{ kind: 'delete', path }],
    otherwise: [{ kind: 'get', path }],
  });
  const [result] = results;
  if (!held) throw await ownedError(coordination, { path, sessionId: result?.key?.sessionId ?? 0 }, 0);
  if (result?.previous === undefined) throw await missingKey(coordination, path);
}

/**
 * Deletes all keys with this prefix and returns their number. Without `force`, nothing is deleted if one of them
 * belongs to a session.
 */
export async function deleteBelow(coordination: Coordination, prefix: string, force: boolean): Promise<number> {
  if (force) return coordination.deletePrefix(prefix);
  const keys = await Array.fromAsync(coordination.list(prefix, { keysOnly: true }));
  const paths = keys.map(({ path }) => path);
  const [owned, ...moreOwned] = keys.filter(({ sessionId }) => sessionId !== 0);
  if (owned !== undefined) throw await ownedError(coordination, owned, moreOwned.length);
  let deleted = 0;
  for (let at = 0, count = keysPerDeletion; at < paths.length;) {
    const some = paths.slice(at, at + count);
    const done = await deleteTogether(coordination, some);
    if (done === undefined) {
      count = Math.ceil(some.length / 2);
      continue;
    }
    at += some.length;
    const { held, results } = done;
    if (!held)
      throw new Error(
        `during the deletion, a client assigned one of the keys to its session; ${counted(deleted, 'key')} were deleted. Try again`,
      );
    deleted += results.filter(({ previous }) => previous !== undefined).length;
  }
  return deleted;
}

/** Undefined, and nothing is deleted, if the response would be too long: it has the deleted values. */
async function deleteTogether(
  coordination: Coordination,
  paths: readonly string[],
): Promise<TransactionResult | undefined> {
  try {
    return await coordination.transaction({
      conditions: paths.map((path) => hasNoSession({ path })),
      operations: paths.map((path) => ({ kind: 'delete', path })),
    });
  } catch (error) {
    const isTooLong = error instanceof OttlaClientError && error.kafkaError === 'INVALID_REQUEST' && paths.length > 1;
    if (isTooLong) return undefined;
    throw error;
  }
}

function hasNoSession({ path }: Pick<Key, 'path'>): Condition {
  return { kind: 'sessionId', path, is: 'equal', to: 0 };
}

async function ownedError(
  coordination: Coordination,
  { path, sessionId }: Pick<Key, 'path' | 'sessionId'>,
  others: number,
): Promise<Error> {
  // Without the session, the error contains only the id.
  const session = await coordination.findSession(sessionId).catch(() => undefined);
  const owner = session === undefined ? '' : ` of ${session.owner}`;
  const more = others === 0 ? '' : ` (${counted(others, 'more key')} belong to sessions too)`;
  return new Error(
    `${path} belongs to session ${sessionId}${owner}, which would lose it${more}; nothing was deleted. Add --force to delete it all the same`,
  );
}
