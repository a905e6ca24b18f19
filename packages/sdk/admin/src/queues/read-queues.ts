/**
 * Reads the descriptions of queues. A health check calls `counts` on dozens of queues at once, and a call costs much more than the
 * counting. So the calls that the parts of one client make in the same turn share a request. That request is sent after the last of
 * them, so each result includes the jobs that were added before its call.
 *
 * A group that is missing from the shared response is requested alone. That gives the group its own error.
 */
import { RpcError } from '@ottla/base';
import { type Connection, errorOfRpc, OttlaClientError, unlessFault } from '@ottla/client-core';
import { type QueueDescription, queuesService } from '@ottla/rpc';

interface JointRequest {
  /** The connection of the first call. */
  readonly sender: Connection;
  /** One for each call. */
  readonly groupIds: string[];
  readonly queues: Promise<readonly QueueDescription[]>;
}

/** The shared request that calls can still join. The key is the client, or the connection of a standalone admin. */
const unsentRequests = new WeakMap<object, JointRequest>();

/** The queues of a group; with an empty id, those of all groups. `about` is the subject of an error. */
export async function readQueues(
  connection: Connection,
  groupId: string,
  about: string,
): Promise<readonly QueueDescription[]> {
  const queues = groupId === '' ? [] : await readJointly(connection, groupId, about);
  if (queues.length > 0 && !connection.isClosed) return queues;
  return (await connection.callAny(queuesService.describeQueues, { groupId, groupIds: [] }, about)).queues;
}

/** Reads a group's queues through the shared request. Returns an empty list if the caller must request the group alone. */
async function readJointly(connection: Connection, groupId: string, about: string): Promise<QueueDescription[]> {
  const { sender, groupIds, queues } = unsentRequestOf(connection);
  // Share a request only with the same timeout and client id, because quotas depend on that id.
  const { clientId, requestTimeoutMs } = sender.settings;
  if (connection.settings.clientId !== clientId || connection.settings.requestTimeoutMs !== requestTimeoutMs) return [];
  groupIds.push(groupId);
  try {
    const own = (await queues).filter((queue) => queue.groupId === groupId);
    // A leader measures all its partitions in one call. If one slow queue lets that call time out, the others have errors too.
    return own.some(({ partitions }) => partitions.some(({ error }) => error !== undefined)) ? [] : own;
  } catch (error) {
    if (!(error instanceof OttlaClientError && error.cause instanceof RpcError)) throw error;
    // A refusal may concern another group. After a timeout or without a connection, a second request would only double the wait.
    if (error.code === 'requestFailed' || sender.isClosed) return [];
    throw errorOfRpc(error.cause, about);
  }
}

function unsentRequestOf(connection: Connection): JointRequest {
  const owner = connection.settings.shared ?? connection;
  const known = unsentRequests.get(owner);
  if (known !== undefined) return known;
  const groupIds: string[] = [];
  const send = async (): Promise<readonly QueueDescription[]> => {
    const { timers } = connection.platform;
    try {
      // Fake timers may never run the task. Later calls must not join a request that is never sent.
      await unlessFault(timers, new Promise<void>((resolve) => timers.next(resolve)));
    } finally {
      unsentRequests.delete(owner);
    }
    if (groupIds.length === 1) return [];
    const request = { groupId: '', groupIds: [...new Set(groupIds)] };
    return (await connection.callAny(queuesService.describeQueues, request, 'describe queues')).queues;
  };
  const request = { sender: connection, groupIds, queues: send() };
  unsentRequests.set(owner, request);
  return request;
}
