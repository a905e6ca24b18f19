/**
 * The four APIs of delegation tokens (38 to 41), which are refused as by a Kafka that has no secret key for tokens. They are
 * advertised because franz-go guesses the version of a broker from its APIs, and takes one without these for Kafka 1.0.
 */
import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponse,
  decodeCreateDelegationTokenRequest,
  decodeDescribeDelegationTokenRequest,
  decodeExpireDelegationTokenRequest,
  decodeRenewDelegationTokenRequest,
  encodeCreateDelegationTokenResponse,
  encodeDescribeDelegationTokenResponse,
  encodeExpireDelegationTokenResponse,
  encodeRenewDelegationTokenResponse,
  type RenewDelegationTokenResponse,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type KafkaCall, sealed } from './handler.ts';

export const delegationTokenHandlers: readonly AnyApiHandler[] = [
  sealed({
    key: ApiKey.CreateDelegationToken,
    minVersion: 1,
    maxVersion: 3,
    decode: decodeCreateDelegationTokenRequest,
    encode: encodeCreateDelegationTokenResponse,
    handle: (call, request, answer) => answer(refusedCreation(call, request)),
  }),
  sealed({
    key: ApiKey.RenewDelegationToken,
    minVersion: 1,
    maxVersion: 2,
    decode: decodeRenewDelegationTokenRequest,
    encode: encodeRenewDelegationTokenResponse,
    handle: (call, _request, answer) => answer(refusal(call)),
  }),
  sealed({
    key: ApiKey.ExpireDelegationToken,
    minVersion: 1,
    maxVersion: 2,
    decode: decodeExpireDelegationTokenRequest,
    encode: encodeExpireDelegationTokenResponse,
    handle: (call, _request, answer) => answer(refusal(call)),
  }),
  sealed({
    key: ApiKey.DescribeDelegationToken,
    minVersion: 1,
    maxVersion: 3,
    decode: decodeDescribeDelegationTokenRequest,
    encode: encodeDescribeDelegationTokenResponse,
    handle: (call, _request, answer) => answer({ errorCode: refusal(call).errorCode, tokens: [], throttleTimeMs: 0 }),
  }),
];

/** Kafka tells only a client that has logged in that tokens are disabled. */
function refusal({ caller }: KafkaCall): RenewDelegationTokenResponse {
  return caller.principal.kind === 'anonymous'
    ? { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: -1, throttleTimeMs: 0 }
    : { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, expiryTimestampMs: 0, throttleTimeMs: 0 };
}

function refusedCreation(call: KafkaCall, request: CreateDelegationTokenRequest): CreateDelegationTokenResponse {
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
