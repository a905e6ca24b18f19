/** AlterUserScramCredentials (51), version 0: sets and deletes the credentials of users (KIP-554). */
import {
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
  alterUserScramCredentialsApi,
} from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall, messageOrNull } from './handler.ts';

export const alterUserScramCredentialsHandler: ApiHandler = defineHandler(alterUserScramCredentialsApi, {
  versions: [0, 0],
  exclusive: true,
  respond: alter,
});

async function alter(
  { listener, caller }: KafkaCall,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
): Promise<AlterUserScramCredentialsResponse> {
  const changes = [
    ...deletions.map(({ name: user, ...rest }) => ({ ...rest, kind: 'delete' as const, user })),
    ...upsertions.map(({ name: user, ...rest }) => ({ ...rest, kind: 'set' as const, user })),
  ];
  const results = [...(await listener.services.users.alter(caller, changes))];
  return {
    throttleTimeMs: 0,
    results: results.map(([user, result]) => ({ user, errorCode: result.code, errorMessage: messageOrNull(result) })),
  };
}
