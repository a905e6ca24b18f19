/** CreateAcls (30), versions 1 to 3. An ACL that exists already is a success. */
import { createAclsApi } from '@ottla/kafka-protocol';
import { kafkaType, securityDisabled } from './acl-filters.ts';
import { type ApiHandler, defineHandler, messageOrNull } from './handler.ts';

export const createAclsHandler: ApiHandler = defineHandler(createAclsApi, {
  versions: [1, 3],
  exclusive: true,
  async respond({ listener, caller }, request) {
    const { acls } = listener.services;
    const named = request.creations.map(({ resourceType, resourcePatternType, permissionType, ...rest }) => {
      return {
        ...rest,
        resourceType: kafkaType(resourceType),
        pattern: resourcePatternType,
        permission: permissionType,
      };
    });
    const outcomes = acls.isEnforced ? await acls.create(caller, named) : named.map(() => securityDisabled);
    return {
      results: outcomes.map((result) => ({ errorCode: result.code, errorMessage: messageOrNull(result) ?? '' })),
    };
  },
});
