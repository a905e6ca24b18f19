/** The `Storage` service: tiered storage and backups in the object store. A backup point is a restorable state of the whole cluster. */
import { storageService } from '@ottla/rpc';
import { replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const storageCalls: Calls = unaryCalls(storageService, {
  describeStorage: ({ services }, caller) => replyOf(services.storage.describe(caller)),
  requestBackupPoint: async ({ services }, caller) => ({
    afterId: await replyOf(services.storage.requestPoint(caller)),
  }),
  async keepBackupPoint({ services }, caller, { id, name }) {
    await replyOf(services.storage.keepPoint(caller, id, name));
    return {};
  },
  releaseBackupPoint: async ({ services }, caller, { name }) => ({
    id: await replyOf(services.storage.releasePoint(caller, name)),
  }),
  takeOverBucket: async ({ services }, caller) => ({
    changed: await replyOf(services.storage.takeOver(caller)),
  }),
  restoreTopic: ({ services }, caller, request) => replyOf(services.storage.restoreTopic(caller, request)),
});
