/** CreateAcls (30), versions 1 to 3. An ACL that exists already is a success. */
import {
  ApiKey,
  type CreateAclsRequest,
  type CreateAclsResponse,
  decodeCreateAclsRequest,
  encodeCreateAclsResponse,
} from '@ottla/kafka-protocol';
import { kafkaType, securityDisabled } from './acl-filters.ts';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, messageOrNull, sealed } from './handler.ts';

const handler: ApiHandler<CreateAclsRequest, CreateAclsResponse> = {
  key: ApiKey.CreateAcls,
  minVersion: 1,
  maxVersion: 3,
  exclusive: true,
  decode: decodeCreateAclsRequest,
  encode: encodeCreateAclsResponse,
  handle(call, request, answer) {
    answerLater(call, respond(call, request), answer);
  },
};

/** CreateAcls. */
export const createAclsHandler: AnyApiHandler = sealed(handler);

async function respond({ listener, caller }: KafkaCall, request: CreateAclsRequest): Promise<CreateAclsResponse> {
  const { acls } = listener.services;
  const named = request.creations.map(({ resourceType, resourcePatternType, permissionType, ...rest }) => {
    return { ...rest, resourceType: kafkaType(resourceType), pattern: resourcePatternType, permission: permissionType };
  });
  const outcomes = acls.isEnforced ? await acls.create(caller, named) : named.map(() => securityDisabled);
  return {
    throttleTimeMs: 0,
    results: outcomes.map((result) => ({ errorCode: result.code, errorMessage: messageOrNull(result) ?? '' })),
  };
}
