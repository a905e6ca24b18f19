/** DescribeCluster (60), versions 0 to 2. Only brokers (endpoint type 1) are supported. */
import { ErrorCode } from '@ottla/base';
import { describeClusterApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { kafkaNodes } from './node-endpoints.ts';

export const describeClusterHandler: ApiHandler = defineHandler(describeClusterApi, {
  versions: [0, 2],
  respond(call, request) {
    const { cluster } = call.listener.services;
    if (call.version >= 1 && request.endpointType !== brokers) {
      const errorCode =
        request.endpointType === controllers ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE;
      const errorMessage = `Endpoints of type ${request.endpointType} are not supported; request brokers (1).`;
      return { errorCode, errorMessage, clusterId: '', brokers: [] };
    }
    const { clusterId, controllerId } = cluster.describe('kafka');
    const nodes = kafkaNodes(call, { includeFenced: call.version >= 2 && request.includeFencedBrokers });
    return {
      errorCode: ErrorCode.NONE,
      clusterId,
      controllerId,
      ...(request.includeClusterAuthorizedOperations
        ? { clusterAuthorizedOperations: cluster.authorizedOperations(call.caller) }
        : {}),
      brokers: nodes.map(({ nodeId, host, port, rack, fenced }) => {
        const node = { brokerId: nodeId, host, port, rack };
        return call.version >= 2 ? { ...node, isFenced: fenced } : node;
      }),
    };
  },
});

/** Kafka's endpoint types. */
const brokers = 1;
const controllers = 2;
