/** *Plants* (deliberate bugs that the checks must find) that change Kafka requests before the broker gets them. */

import type { ByteNetwork, ConnectionHandler } from '@ottla/base';
import {
  type ApiDescriptor,
  FrameSplitter,
  type OffsetCommitRequest,
  offsetCommitApi,
  openRequest,
  type ProduceRequest,
  produceApi,
  startRequest,
} from '@ottla/kafka-protocol';
import { nodeCrc32c } from '@ottla/platform-node';
import { batchProducerId, forEachBatch, noProducer, setBatchProducer } from '@ottla/record-batch';
import type { Plant } from '../world/plant.ts';

/** The broker does not detect a repeated batch. */
export const noDuplicateSuppression: Plant = {
  name: 'no-duplicate-suppression',
  mistake: 'the producer and the sequence number of a batch are ignored',
  bytes: (bytes) => rewriting(bytes, produceApi, (request) => mapRecords(request, withoutProducer)),
};

/** A member commits as another one, so the coordinator cannot refuse it. */
export const noMemberCheck: Plant = {
  name: 'no-member-check',
  mistake: 'members that have lost their partitions can still commit',
  bytes: (bytes) => {
    let newest: Pick<OffsetCommitRequest, 'memberId' | 'generationIdOrMemberEpoch'> | undefined;
    return rewriting(bytes, offsetCommitApi, (request) => {
      const { memberId, generationIdOrMemberEpoch } = request;
      if (newest !== undefined && generationIdOrMemberEpoch < newest.generationIdOrMemberEpoch)
        return { ...request, ...newest };
      newest = { memberId, generationIdOrMemberEpoch };
      return request;
    });
  },
};

/** A network whose listeners get changed requests of one API. */
export function rewriting<Request extends Input, Input>(
  bytes: ByteNetwork,
  api: ApiDescriptor<Request, Input, unknown, never>,
  rewrite: (request: Request) => Request,
): ByteNetwork {
  const rewritten = (frame: Uint8Array): Uint8Array => {
    const { header, body } = openRequest(frame);
    if (header.requestApiKey !== api.key) return withSize(frame);
    const writer = startRequest(header);
    api.encodeRequest(writer, rewrite(api.decodeRequest(body, header.requestApiVersion)), header.requestApiVersion);
    // A copy, because `Buffer.concat` may return a part of a shared pool.
    return Uint8Array.from(Buffer.concat(writer.finishFrame()));
  };
  const rewritingHandler = (handler: ConnectionHandler): ConnectionHandler => {
    const splitter = new FrameSplitter();
    return {
      data: (chunk) => {
        for (const frame of splitter.push(chunk)) handler.data(rewritten(frame));
      },
      drained: () => handler.drained(),
      ended: () => handler.ended(),
      closed: (error) => handler.closed(error),
    };
  };
  return {
    connect: (options, handler) => bytes.connect(options, handler),
    listen: (options, accept) => bytes.listen(options, (connection) => rewritingHandler(accept(connection))),
  };
}

export function mapRecords(request: ProduceRequest, change: (records: Uint8Array) => Uint8Array): ProduceRequest {
  return {
    ...request,
    topicData: request.topicData.map((topic) => ({
      ...topic,
      partitionData: topic.partitionData.map((partition) => ({
        ...partition,
        records: partition.records === null ? null : change(partition.records),
      })),
    })),
  };
}

function withoutProducer(records: Uint8Array): Uint8Array {
  const copy = records.slice();
  forEachBatch(copy, (at) => {
    if (batchProducerId(copy, at) >= 0) setBatchProducer(copy, at, noProducer, nodeCrc32c);
  });
  return copy;
}

function withSize(frame: Uint8Array): Uint8Array {
  const whole = new Uint8Array(frame.length + 4);
  new DataView(whole.buffer).setInt32(0, frame.length);
  whole.set(frame, 4);
  return whole;
}
