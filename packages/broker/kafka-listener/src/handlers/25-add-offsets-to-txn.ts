/**
 * AddOffsetsToTxn (25), versions 0 to 4: adds the partition of `__consumer_offsets` that has the offsets of a group.
 */
import {
  type AddOffsetsToTxnRequest,
  type AddOffsetsToTxnResponse,
  ApiKey,
  decodeAddOffsetsToTxnRequest,
  encodeAddOffsetsToTxnResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, sealed } from './handler.ts';
import { fencedIn } from './transaction-errors.ts';

const handler: ApiHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse> = {
  key: ApiKey.AddOffsetsToTxn,
  minVersion: 0,
  maxVersion: 4,
  decode: decodeAddOffsetsToTxnRequest,
  encode: encodeAddOffsetsToTxnResponse,
  handle(call, request, answer) {
    answerLater(call, respond(call, request), answer);
  },
};

/** AddOffsetsToTxn. */
export const addOffsetsToTxnHandler: AnyApiHandler = sealed(handler);

async function respond(call: KafkaCall, request: AddOffsetsToTxnRequest): Promise<AddOffsetsToTxnResponse> {
  const { groupId, ...producer } = request;
  const code = await call.listener.services.transactions.addOffsets(call.caller, producer, groupId);
  return { throttleTimeMs: 0, errorCode: fencedIn(call.version, 2, code) };
}
