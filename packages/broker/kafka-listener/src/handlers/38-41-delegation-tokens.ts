/**
 * The four APIs of delegation tokens (38 to 41), which are refused as by a Kafka that has no secret key for tokens. They are
 * advertised because franz-go guesses the version of a broker from its APIs, and takes one without these for Kafka 1.0.
 */
import { ErrorCode } from '@ottla/base';
import {
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponseInput,
  createDelegationTokenApi,
  describeDelegationTokenApi,
  expireDelegationTokenApi,
  type RenewDelegationTokenResponseInput,
  renewDelegationTokenApi,
} from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, type KafkaCall } from './handler.ts';

export const delegationTokenHandlers: readonly ApiHandler[] = [
  defineHandler(createDelegationTokenApi, { versions: [1, 3], respond: refusedCreation }),
  defineHandler(renewDelegationTokenApi, { versions: [1, 2], respond: refusal }),
  defineHandler(expireDelegationTokenApi, { versions: [1, 2], respond: refusal }),
  defineHandler(describeDelegationTokenApi, {
    versions: [1, 3],
    respond: (call) => ({ errorCode: refusal(call).errorCode, tokens: [] }),
  }),
];

/** Kafka tells only a client that has logged in that tokens are disabled. */
function refusal({ caller }: KafkaCall): RenewDelegationTokenResponseInput {
  return caller.principal.kind === 'anonymous'
    ? { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: -1 }
    : { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, expiryTimestampMs: 0 };
}

function refusedCreation(call: KafkaCall, request: CreateDelegationTokenRequest): CreateDelegationTokenResponseInput {
  const refused = refusal(call);
  const requester = call.caller.principal.name;
  const owner = request.ownerPrincipalName ?? '';
  return {
    ...refused,
    principalType: owner === '' ? 'User' : (request.ownerPrincipalType ?? 'User'),
    principalName: owner === '' ? requester : owner,
    tokenRequesterPrincipalType: call.version < 3 ? '' : 'User',
    tokenRequesterPrincipalName: call.version < 3 ? '' : requester,
    issueTimestampMs: refused.expiryTimestampMs,
    maxTimestampMs: refused.expiryTimestampMs,
    tokenId: '',
    hmac: new Uint8Array(0),
  };
}
