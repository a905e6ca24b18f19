/** The service `Uses`. */
import { usesService } from '@ottla/rpc';
import { replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const useCalls: Calls = unaryCalls(usesService, {
  listUses: ({ services }, caller, { topics }) => services.uses.list(caller, topics),
  async declareUses({ services }, caller, request) {
    await replyOf(services.uses.declare(caller, request));
    return {};
  },
});
