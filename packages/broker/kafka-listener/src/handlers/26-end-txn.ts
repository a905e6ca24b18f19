/**
 * EndTxn (26), versions 0 to 5. The response is sent when the decision is committed, and the markers follow. From
 * version 5 on, the end raises the epoch, and the response has the identity for the next transaction (KIP-890).
 */
import {
  ApiKey,
  decodeEndTxnRequest,
  type EndTxnRequest,
  type EndTxnResponseInput,
  encodeEndTxnResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, sealed } from './handler.ts';
import { fencedIn } from './transaction-errors.ts';

const handler: ApiHandler<EndTxnRequest, EndTxnResponseInput> = {
  key: ApiKey.EndTxn,
  minVersion: 0,
  maxVersion: 5,
  decode: decodeEndTxnRequest,
  encode: encodeEndTxnResponse,
  handle(call, request, answer) {
    answerLater(call, respond(call, request), answer);
  },
};

/** EndTxn. */
export const endTxnHandler: AnyApiHandler = sealed(handler);

async function respond(call: KafkaCall, request: EndTxnRequest): Promise<EndTxnResponseInput> {
  const { committed: commit, ...producer } = request;
  const ending = { commit, raisesEpoch: call.version >= 5, fencesAfterTimeout: true, ...producer };
  const { outcome, ...identity } = await call.listener.services.transactions.end(call.caller, ending);
  return { throttleTimeMs: 0, errorCode: fencedIn(call.version, 2, outcome.code), ...identity };
}
