/** AlterUserScramCredentials (51), version 0: sets and deletes the credentials of users (KIP-554). */
import {
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
  ApiKey,
  decodeAlterUserScramCredentialsRequest,
  encodeAlterUserScramCredentialsResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, messageOrNull, sealed } from './handler.ts';

const handler: ApiHandler<AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse> = {
  key: ApiKey.AlterUserScramCredentials,
  minVersion: 0,
  maxVersion: 0,
  exclusive: true,
  decode: decodeAlterUserScramCredentialsRequest,
  encode: encodeAlterUserScramCredentialsResponse,
  handle(call, request, answer) {
    answerLater(call, alter(call, request), answer);
  },
};

/** AlterUserScramCredentials. */
export const alterUserScramCredentialsHandler: AnyApiHandler = sealed(handler);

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
