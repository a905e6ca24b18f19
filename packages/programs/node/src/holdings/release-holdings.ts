/**
 * Releases the holdings of clients that have died with the last process, as their timeouts would. In a cluster, a holding whose
 * coordinator or leader is another node may still wait for its timeout.
 */
import { describeError, ErrorCode, messageOf, type Platform, pollUntil, waitAtMost } from '@ottla/base';
import { type BrokerServices, nodeCaller } from '@ottla/broker';
import type { SessionId } from '@ottla/metadata-core';
import { keepAliveTimers } from '@ottla/platform-node';
import { releaseRetryMs, releaseWaitMsMax } from '../limits.ts';
import type { Holding, MemberHolding, TransactionHolding } from './holding.ts';

export async function releaseHoldings(
  { clock, logger }: Pick<Platform, 'clock' | 'logger'>,
  services: BrokerServices,
  holdings: readonly Holding[],
): Promise<void> {
  if (holdings.length === 0) return;
  const time = { clock, timers: keepAliveTimers };
  const polling = { intervalMs: releaseRetryMs, timeoutMs: releaseWaitMsMax };
  const releasing = holdings.map((holding) =>
    pollUntil(time, polling, async () => !shouldRetry(await release(services, holding))).catch((error: unknown) =>
      logger.warn('holdings.release_failed', { ...holding, reason: messageOf(error) }),
    ),
  );
  await waitAtMost(time.timers, releaseWaitMsMax, Promise.all(releasing));
  logger.info('holdings.released', { count: holdings.length });
}

/** Retriable errors are normal while the coordinators load. Any other error means that this node has nothing to release. */
function shouldRetry(code: ErrorCode): boolean {
  const isElsewhere = code === ErrorCode.NOT_COORDINATOR || code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return code !== ErrorCode.NONE && !isElsewhere && describeError(code).retriable;
}

async function release(services: BrokerServices, holding: Holding): Promise<ErrorCode> {
  switch (holding.kind) {
    case 'member':
      return leaveGroup(services, holding);
    case 'worker':
      return services.queues.dismissWorker(holding);
    case 'transaction':
      return abortTransaction(services, holding);
    case 'session': {
      const sessionIds = [holding.sessionId as SessionId];
      const result = await services.coordination.change(
        nodeCaller,
        { kind: 'endSessions', sessionIds, reason: 'closed' },
        '',
      );
      return result.ok ? ErrorCode.NONE : result.outcome.code;
    }
  }
}

/** As with `close`, a static member leaves its partitions to the next one that has its instance id (epoch -2, KIP-848). */
function leaveGroup({ groups }: BrokerServices, { groupId, memberId, instanceId }: MemberHolding): Promise<ErrorCode> {
  const request = {
    groupId,
    memberId,
    memberEpoch: instanceId === '' ? -1 : -2,
    instanceId: instanceId === '' ? null : instanceId,
    rackId: null,
    rebalanceTimeoutMs: -1,
    subscribedTopicNames: null,
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: null,
  };
  return new Promise((resolve) => {
    groups.heartbeat(nodeCaller, { request, clientId: '', clientHost: '' }, (result) =>
      resolve(result.ok ? (result.reply.errorCode as ErrorCode) : result.outcome.code),
    );
  });
}

async function abortTransaction(
  { transactionAdmin }: BrokerServices,
  { transactionalId, producer }: TransactionHolding,
): Promise<ErrorCode> {
  const found = await transactionAdmin.describe(nodeCaller, transactionalId);
  if (!found.ok) return found.outcome.code;
  const { state, producerId, producerEpoch } = found.reply;
  const isOwn =
    producer === undefined || (producer.producerId === producerId && producer.producerEpoch === producerEpoch);
  return state === 'Ongoing' && isOwn ? transactionAdmin.abort(nodeCaller, transactionalId) : ErrorCode.NONE;
}
