/** DescribeUserScramCredentials (50), version 0: the mechanisms and iterations of users (KIP-554). */
import { ErrorCode, outcome, success } from '@ottla/base';
import { describeUserScramCredentialsApi } from '@ottla/kafka-protocol';
import { unknownUser } from '@ottla/metadata-core';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const describeUserScramCredentialsHandler: ApiHandler = defineHandler(describeUserScramCredentialsApi, {
  versions: [0, 0],
  exclusive: true,
  /** Without names, all users are described. */
  async respond(call, request) {
    const names = request.users?.map(({ name }) => name) ?? [];
    const found = await call.listener.services.users.list(call.caller);
    if (!found.ok) {
      const error = { errorCode: found.outcome.code, errorMessage: found.outcome.message };
      return { ...error, results: names.map((user) => ({ user, ...error, credentialInfos: [] })) };
    }
    const isRepeated = new Map<string, boolean>();
    for (const user of names.length === 0 ? found.reply.keys() : names) isRepeated.set(user, isRepeated.has(user));
    const results = [...isRepeated].map(([user, repeated]) => {
      const result = repeated ? twice : found.reply.has(user) ? success : unknownUser(user);
      const credentialInfos = repeated ? [] : (found.reply.get(user) ?? []);
      return { user, ...errorFields(result), credentialInfos };
    });
    return { errorCode: ErrorCode.NONE, errorMessage: null, results };
  },
});

const twice = outcome(ErrorCode.DUPLICATE_RESOURCE, 'The request names this user twice.');
