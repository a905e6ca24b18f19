/** The calls of the `Users` service. */
import { ScramMechanism } from '@ottla/metadata-core';
import { usersService } from '@ottla/rpc';
import { itemError, replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const userCalls: Calls = unaryCalls(usersService, {
  async listUsers({ services: { users } }, caller) {
    const found = await replyOf(users.list(caller));
    return {
      users: [...found].map(([name, credentials]) => ({ name, mechanisms: credentials.map(nameOf) })),
      unpaired: [...found.keys()].filter((name) => users.isUnpaired(name)),
    };
  },
  async setPassword({ services: { users } }, caller, { user, password, create }) {
    const { code, message } = await users.setPassword(caller, user, password, create ? 'new' : 'existing');
    return { error: itemError(code, message) };
  },
  async deleteUser({ services: { users } }, caller, { user }) {
    const { code, message } = await users.delete(caller, user);
    return { error: itemError(code, message) };
  },
});

function nameOf({ mechanism }: { readonly mechanism: ScramMechanism }): string {
  return mechanism === ScramMechanism.sha256 ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512';
}
