/**
 * FindCoordinator (10), versions 0 to 6. Groups and transactional ids have coordinators. The state of a share group
 * is at the coordinator of the group, so the key type that Kafka's brokers use for it is refused.
 */
import { ErrorCode } from '@ottla/base';
import { findCoordinatorApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';
import { kafkaNodes } from './node-endpoints.ts';

export const findCoordinatorHandler: ApiHandler = defineHandler(findCoordinatorApi, {
  versions: [0, 6],
  async respond(call, request) {
    const keys = call.version >= 4 ? request.coordinatorKeys : [request.key];
    const found = await Promise.all(keys.map((key) => findOne(call, request.keyType, key)));
    if (call.version >= 4) return { coordinators: found };
    const [first] = found;
    if (first === undefined) return unknown('', ErrorCode.INVALID_REQUEST, 'The request has no key.');
    const { key: _, ...coordinator } = first;
    return coordinator;
  },
});

const groupType = 0;
const transactionType = 1;

async function findOne(call: KafkaCall, keyType: number, key: string) {
  if (keyType !== groupType && keyType !== transactionType) {
    const message = 'This broker coordinates groups and transactions. Share groups have the key type of groups.';
    return unknown(key, ErrorCode.UNSUPPORTED_VERSION, message);
  }
  const { groups, transactions } = call.listener.services;
  const { error, message, nodeId } = await (keyType === groupType ? groups : transactions).findCoordinator(
    call.caller,
    key,
  );
  if (error !== ErrorCode.NONE) return unknown(key, error, message);
  const node = kafkaNodes(call).find((candidate) => candidate.nodeId === nodeId);
  if (node === undefined)
    return unknown(key, ErrorCode.COORDINATOR_NOT_AVAILABLE, `Node ${nodeId} is not available as coordinator now.`);
  return {
    key,
    nodeId,
    host: node.host,
    port: node.port,
    errorCode: ErrorCode.NONE,
    errorMessage: call.version >= 4 ? '' : 'NONE',
  };
}

function unknown(key: string, errorCode: ErrorCode, errorMessage: string) {
  return { key, nodeId: -1, host: '', port: -1, errorCode, errorMessage };
}
