/** DescribeAcls (29), versions 1 to 3: the ACLs that match a filter, by resource pattern. */
import {
  ApiKey,
  type DescribeAclsRequest,
  type DescribeAclsResponseInput,
  decodeDescribeAclsRequest,
  encodeDescribeAclsResponse,
} from '@ottla/kafka-protocol';
import { filterOf, securityDisabled } from './acl-filters.ts';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, messageOrNull, sealed } from './handler.ts';

const handler: ApiHandler<DescribeAclsRequest, DescribeAclsResponseInput> = {
  key: ApiKey.DescribeAcls,
  minVersion: 1,
  maxVersion: 3,
  decode: decodeDescribeAclsRequest,
  encode: encodeDescribeAclsResponse,
  handle(call, request, answer) {
    answerLater(call, respond(call, request), answer);
  },
};

/** DescribeAcls. */
export const describeAclsHandler: AnyApiHandler = sealed(handler);

async function respond(
  { listener, caller }: KafkaCall,
  request: DescribeAclsRequest,
): Promise<DescribeAclsResponseInput> {
  const { acls } = listener.services;
  const found = acls.isEnforced ? await acls.list(caller, filterOf(request)) : securityDisabled;
  if ('code' in found)
    return { throttleTimeMs: 0, errorCode: found.code, errorMessage: messageOrNull(found), resources: [] };
  const resources: (Omit<Pattern, 'acls'> & { acls: Pattern['acls'][number][] })[] = [];
  // The ACLs of one pattern are adjacent.
  for (const { resourceType, resourceName, pattern: patternType, principal, host, operation, permission } of found) {
    const acl = { principal, host, operation, permissionType: permission };
    const last = resources.at(-1);
    if (last?.resourceName === resourceName && last.resourceType === resourceType && last.patternType === patternType)
      last.acls.push(acl);
    else resources.push({ resourceType, resourceName, patternType, acls: [acl] });
  }
  return { throttleTimeMs: 0, errorCode: 0, errorMessage: '', resources };
}

type Pattern = DescribeAclsResponseInput['resources'][number];
