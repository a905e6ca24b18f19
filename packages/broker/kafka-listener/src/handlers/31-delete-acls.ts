/** DeleteAcls (31), versions 1 to 3: deletes the ACLs that match filters, and returns them. */
import { deleteAclsApi } from '@ottla/kafka-protocol';
import { filterOf, securityDisabled } from './acl-filters.ts';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const deleteAclsHandler: ApiHandler = defineHandler(deleteAclsApi, {
  versions: [1, 3],
  exclusive: true,
  async respond({ listener, caller }, request) {
    const { acls } = listener.services;
    const results = acls.isEnforced
      ? await acls.delete(caller, request.filters.map(filterOf))
      : request.filters.map(() => ({ outcome: securityDisabled, deleted: [] }));
    const filterResults = results.map(({ outcome, deleted }) => ({
      ...errorFields(outcome),
      matchingAcls: deleted.map(({ pattern: patternType, permission: permissionType, ...rest }) => {
        return { errorCode: 0, errorMessage: null, ...rest, patternType, permissionType };
      }),
    }));
    return { filterResults };
  },
});
