/**
 * AddOffsetsToTxn (25), versions 0 to 4: adds the partition of `__consumer_offsets` that has the offsets of a group.
 */
import { addOffsetsToTxnApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';
import { fencedIn } from './transaction-errors.ts';

export const addOffsetsToTxnHandler: ApiHandler = defineHandler(addOffsetsToTxnApi, {
  versions: [0, 4],
  async respond(call, request) {
    const { groupId, ...producer } = request;
    const code = await call.listener.services.transactions.addOffsets(call.caller, producer, groupId);
    return { errorCode: fencedIn(call.version, 2, code) };
  },
});
