/** DescribeAcls (29), versions 1 to 3: the ACLs that match a filter, by resource pattern. */
import { type DescribeAclsRequest, type DescribeAclsResponseInput, describeAclsApi } from '@ottla/kafka-protocol';
import { failure } from '@ottla/partitions';
import { filterOf, securityDisabled } from './acl-filters.ts';
import { type ApiHandler, defineHandler, type KafkaCall, messageOrNull } from './handler.ts';

export const describeAclsHandler: ApiHandler = defineHandler(describeAclsApi, { versions: [1, 3], respond });

async function respond(
  { listener, caller }: KafkaCall,
  request: DescribeAclsRequest,
): Promise<DescribeAclsResponseInput> {
  const { acls } = listener.services;
  const found = acls.isEnforced ? await acls.list(caller, filterOf(request)) : failure(securityDisabled);
  if (!found.ok)
    return {
      throttleTimeMs: 0,
      errorCode: found.outcome.code,
      errorMessage: messageOrNull(found.outcome),
      resources: [],
    };
  const resources: (Omit<Pattern, 'acls'> & { acls: Pattern['acls'][number][] })[] = [];
  // The ACLs of one pattern are adjacent.
  for (const {
    resourceType,
    resourceName,
    pattern: patternType,
    principal,
    host,
    operation,
    permission,
  } of found.reply) {
    const acl = { principal, host, operation, permissionType: permission };
    const last = resources.at(-1);
    if (last?.resourceName === resourceName && last.resourceType === resourceType && last.patternType === patternType)
      last.acls.push(acl);
    else resources.push({ resourceType, resourceName, patternType, acls: [acl] });
  }
  return { throttleTimeMs: 0, errorCode: 0, errorMessage: '', resources };
}

type Pattern = DescribeAclsResponseInput['resources'][number];
