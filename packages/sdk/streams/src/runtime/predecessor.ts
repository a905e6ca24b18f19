/**
 * A killed instance stays a member of its group until its session times out, and keeps its tasks that long. A process that has locked
 * the same state directory knows that this member is dead, and leaves the group in its name.
 */
import { RpcError } from '@ottla/base';
import { Connection, resolveClientOptions, type ServerAddress } from '@ottla/client-core';
import { type JoinRequest, type JoinResponse, membershipService } from '@ottla/rpc';
import { predecessorResponseMsMax } from '../limits.ts';
import type { InstanceParts } from './parts.ts';

/** With the second epoch, a static member leaves its tasks to the next one that has its `groupInstanceId` (KIP-848). */
const leavingEpochs = { dynamic: -1, static: -2 };

/** It asks each bootstrap server at most once. If none responds, the session of the predecessor times out. */
export async function dismissPredecessor(
  { settings, platform, isClosing }: InstanceParts,
  memberId: string,
): Promise<void> {
  const { applicationId: groupId, groupInstanceId: instanceId = '', sessionTimeoutMs } = settings;
  const request: JoinRequest = {
    correlationId: 1,
    groupId,
    memberId,
    instanceId,
    memberEpoch: instanceId === '' ? leavingEpochs.dynamic : leavingEpochs.static,
    sessionTimeoutMs,
    rebalanceTimeoutMs: sessionTimeoutMs,
    rack: '',
    topics: [],
    topicPattern: '',
    assignment: 0,
    partitions: [],
  };
  const connection = new Connection(resolveClientOptions(settings.client), platform);
  try {
    for (const server of connection.settings.bootstrapServers) {
      let response = await send(connection, server, request);
      if (response?.coordinator !== undefined) {
        const { id, host, port } = response.coordinator;
        response = await send(connection, { host: host === '' ? server.host : host, port, nodeId: id }, request);
      }
      if (response !== undefined || isClosing()) return;
    }
  } finally {
    connection.close();
  }
}

/** Resolves with undefined if the node does not respond. */
function send(
  { channels, platform, callMetadata }: Connection,
  server: ServerAddress,
  request: JoinRequest,
): Promise<JoinResponse | undefined> {
  return new Promise((resolve) => {
    const finish = (response?: JoinResponse): void => {
      timer.cancel();
      resolve(response);
    };
    const timer = platform.timers.after(predecessorResponseMsMax, () => {
      stream.abort(new RpcError('cancelled', 'the instance does not wait any more'));
      finish();
    });
    const stream = channels.to(server).open(
      membershipService.join,
      {
        message: (response) => finish(response),
        drained: () => undefined,
        ended: () => finish(),
        failed: () => finish(),
      },
      { metadata: callMetadata },
    );
    stream.write(request);
    stream.end();
  });
}
