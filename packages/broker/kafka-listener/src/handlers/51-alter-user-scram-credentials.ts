/** AlterUserScramCredentials (51), version 0: sets and deletes the credentials of users (KIP-554). */
import { alterUserScramCredentialsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const alterUserScramCredentialsHandler: ApiHandler = defineHandler(alterUserScramCredentialsApi, {
  versions: [0, 0],
  exclusive: true,
  async respond({ listener, caller }, { deletions, upsertions }) {
    const changes = [
      ...deletions.map(({ name: user, ...rest }) => ({ ...rest, kind: 'delete' as const, user })),
      ...upsertions.map(({ name: user, ...rest }) => ({ ...rest, kind: 'set' as const, user })),
    ];
    const results = [...(await listener.services.users.alter(caller, changes))];
    return {
      results: results.map(([user, result]) => ({ user, ...errorFields(result) })),
    };
  },
});
