/** DescribeUserScramCredentials (50), version 0: the mechanisms and iterations of users (KIP-554). */
import { ErrorCode, outcome, success } from '@ottla/base';
import {
  ApiKey,
  type DescribeUserScramCredentialsRequest,
  type DescribeUserScramCredentialsResponse,
  decodeDescribeUserScramCredentialsRequest,
  encodeDescribeUserScramCredentialsResponse,
} from '@ottla/kafka-protocol';
import { unknownUser } from '@ottla/metadata-core';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, messageOrNull, sealed } from './handler.ts';

const handler: ApiHandler<DescribeUserScramCredentialsRequest, DescribeUserScramCredentialsResponse> = {
  key: ApiKey.DescribeUserScramCredentials,
  minVersion: 0,
  maxVersion: 0,
  exclusive: true,
  decode: decodeDescribeUserScramCredentialsRequest,
  encode: encodeDescribeUserScramCredentialsResponse,
  handle(call, request, answer) {
    answerLater(call, describe(call, request.users?.map(({ name }) => name) ?? []), answer);
  },
};

/** DescribeUserScramCredentials. */
export const describeUserScramCredentialsHandler: AnyApiHandler = sealed(handler);

const twice = outcome(ErrorCode.DUPLICATE_RESOURCE, 'The request names this user twice.');

/** Without names, all users are described. */
async function describe(call: KafkaCall, names: readonly string[]): Promise<DescribeUserScramCredentialsResponse> {
  const found = await call.listener.services.users.list(call.caller);
  if ('code' in found) {
    const error = { errorCode: found.code, errorMessage: found.message };
    return { throttleTimeMs: 0, ...error, results: names.map((user) => ({ user, ...error, credentialInfos: [] })) };
  }
  const isRepeated = new Map<string, boolean>();
  for (const user of names.length === 0 ? found.keys() : names) isRepeated.set(user, isRepeated.has(user));
  const results = [...isRepeated].map(([user, repeated]) => {
    const result = repeated ? twice : found.has(user) ? success : unknownUser(user);
    const credentialInfos = repeated ? [] : (found.get(user) ?? []);
    return { user, errorCode: result.code, errorMessage: messageOrNull(result), credentialInfos };
  });
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, errorMessage: null, results };
}
