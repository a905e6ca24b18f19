/** *Plants* (deliberate bugs that the checks must find) that change Kafka requests before the broker gets them. */
import type { ByteNetwork, ConnectionHandler } from '@ottla/base';
import {
  ApiKey,
  decodeOffsetCommitRequest,
  decodeProduceRequest,
  encodeOffsetCommitRequest,
  encodeProduceRequest,
  FrameSplitter,
  type OffsetCommitRequest,
  openRequest,
  type ProduceRequest,
  type Reader,
  startRequest,
  type Writer,
} from '@ottla/kafka-protocol';
import { nodeCrc32c } from '@ottla/platform-node';
import { batchProducerId, forEachBatch, noProducer, setBatchProducer } from '@ottla/record-batch';
import type { Plant } from '../world/plant.ts';

/** The broker does not detect a repeated batch. */
export const noDuplicateSuppression: Plant = {
  name: 'no-duplicate-suppression',
  mistake: 'the producer and the sequence number of a batch are ignored',
  bytes: (bytes) => rewriting(bytes, produce, (request) => mapRecords(request, withoutProducer)),
};

/** A member commits as another one, so the coordinator cannot refuse it. */
export const noMemberCheck: Plant = {
  name: 'no-member-check',
  mistake: 'members that have lost their partitions can still commit',
  bytes: (bytes) => {
    let newest: Pick<OffsetCommitRequest, 'memberId' | 'generationIdOrMemberEpoch'> | undefined;
    return rewriting(bytes, offsetCommit, (request) => {
      const { memberId, generationIdOrMemberEpoch } = request;
      if (newest !== undefined && generationIdOrMemberEpoch < newest.generationIdOrMemberEpoch)
        return { ...request, ...newest };
      newest = { memberId, generationIdOrMemberEpoch };
      return request;
    });
  },
};

/** A request, and how it is read and written. */
interface Api<Request> {
  readonly key: number;
  readonly decode: (body: Reader, version: number) => Request;
  readonly encode: (writer: Writer, request: Request, version: number) => void;
}

export const produce: Api<ProduceRequest> = {
  key: ApiKey.Produce,
  decode: decodeProduceRequest,
  encode: encodeProduceRequest,
};
const offsetCommit: Api<OffsetCommitRequest> = {
  key: ApiKey.OffsetCommit,
  decode: decodeOffsetCommitRequest,
  encode: encodeOffsetCommitRequest,
};

/** A network whose listeners get changed requests of one API. */
export function rewriting<Request>(
  bytes: ByteNetwork,
  api: Api<Request>,
  rewrite: (request: Request) => Request,
): ByteNetwork {
  return watchingData(bytes, (handler) => {
    const splitter = new FrameSplitter();
    return (chunk) => {
      for (const frame of splitter.push(chunk)) handler.data(rewrittenFrame(frame, api, rewrite));
    };
  });
}

function watchingData(
  bytes: ByteNetwork,
  watch: (handler: ConnectionHandler) => (chunk: Uint8Array) => void,
): ByteNetwork {
  return {
    connect: (options, handler) => bytes.connect(options, handler),
    listen: (options, accept) =>
      bytes.listen(options, (connection) => {
        const handler = accept(connection);
        return {
          data: watch(handler),
          drained: () => {
            handler.drained();
          },
          ended: () => {
            handler.ended();
          },
          closed: (error) => {
            handler.closed(error);
          },
        };
      }),
  };
}

function rewrittenFrame<Request>(
  frame: Uint8Array,
  { key, decode, encode }: Api<Request>,
  rewrite: (request: Request) => Request,
): Uint8Array {
  const { header, body } = openRequest(frame);
  if (header.requestApiKey !== key) return withSize(frame);
  const request = rewrite(decode(body, header.requestApiVersion));
  const writer = startRequest(header);
  encode(writer, request, header.requestApiVersion);
  return joined(writer.finishFrame());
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

function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}
