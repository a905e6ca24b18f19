/** The calls of the `Users` service. */
import type { RpcRegistration } from '@ottla/base';
import { ScramMechanism } from '@ottla/metadata-core';
import { usersService } from '@ottla/rpc';
import type { GrpcListenerParts } from '../listener-parts.ts';
import { itemError, replyOf } from '../proto-values.ts';
import { unary } from '../unary-call.ts';

export function userRegistrations(parts: GrpcListenerParts): RpcRegistration[] {
  const { users } = parts.services;
  return [
    unary(parts, usersService.listUsers, async (_, caller) => {
      const found = await replyOf(users.list(caller));
      return {
        users: [...found].map(([name, credentials]) => ({ name, mechanisms: credentials.map(nameOf) })),
        unpaired: [...found.keys()].filter((name) => users.isUnpaired(name)),
      };
    }),
    unary(parts, usersService.setPassword, async (_, caller, { user, password, create }) => {
      const { code, message } = await users.setPassword(caller, user, password, create ? 'new' : 'existing');
      return { error: itemError(code, message) };
    }),
    unary(parts, usersService.deleteUser, async (_, caller, { user }) => {
      const { code, message } = await users.delete(caller, user);
      return { error: itemError(code, message) };
    }),
  ];
}

function nameOf({ mechanism }: { readonly mechanism: ScramMechanism }): string {
  return mechanism === ScramMechanism.sha256 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512';
}
