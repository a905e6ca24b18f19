/** The service `Uses`. */
import type { RpcRegistration } from '@ottla/base';
import { usesService } from '@ottla/rpc';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { replyOf } from '../proto-values.ts';
import { unary } from '../unary-call.ts';

export function useRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  return [
    unary(parts, usesService.listUses, ({ services }, caller, { topics }) => services.uses.list(caller, topics)),
    unary(parts, usesService.declareUses, async ({ services }, caller, request) => {
      await replyOf(services.uses.declare(caller, request));
      return {};
    }),
  ];
}
