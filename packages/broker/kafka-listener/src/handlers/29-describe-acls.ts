/** DescribeAcls (29), versions 1 to 3: the ACLs that match a filter, by resource pattern. */
import { type DescribeAclsResponseInput, describeAclsApi } from '@ottla/kafka-protocol';
import { failure } from '@ottla/partitions';
import { filterOf, securityDisabled } from './acl-filters.ts';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const describeAclsHandler: ApiHandler = defineHandler(describeAclsApi, {
  versions: [1, 3],
  async respond({ listener, caller }, request) {
    const { acls } = listener.services;
    const found = acls.isEnforced ? await acls.list(caller, filterOf(request)) : failure(securityDisabled);
    if (!found.ok)
      return {
        ...errorFields(found.outcome),
        resources: [],
      };
    const resources: (Omit<Pattern, 'acls'> & { acls: Pattern['acls'][number][] })[] = [];
    // The ACLs of one pattern are adjacent.
    for (const { resourceType, resourceName, pattern: patternType, permission, ...rest } of found.reply) {
      const acl = { ...rest, permissionType: permission };
      const last = resources.at(-1);
      if (last?.resourceName === resourceName && last.resourceType === resourceType && last.patternType === patternType)
        last.acls.push(acl);
      else resources.push({ resourceType, resourceName, patternType, acls: [acl] });
    }
    return { errorCode: 0, errorMessage: '', resources };
  },
});

type Pattern = DescribeAclsResponseInput['resources'][number];
