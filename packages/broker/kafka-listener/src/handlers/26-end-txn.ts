/**
 * EndTxn (26), versions 0 to 5. The response is sent when the decision is committed, and the markers follow. From
 * version 5 on, the end raises the epoch, and the response has the identity for the next transaction (KIP-890).
 */
import { endTxnApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { fencedIn } from './transaction-errors.ts';

export const endTxnHandler: ApiHandler = defineHandler(endTxnApi, {
  versions: [0, 5],
  async respond(call, request) {
    const { committed: commit, ...producer } = request;
    const ending = { commit, raisesEpoch: call.version >= 5, fencesAfterTimeout: true, ...producer };
    const { outcome, ...identity } = await call.listener.services.transactions.end(call.caller, ending);
    return { errorCode: fencedIn(call.version, 2, outcome.code), ...identity };
  },
});
