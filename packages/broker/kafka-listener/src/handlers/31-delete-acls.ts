/** DeleteAcls (31), versions 1 to 3: deletes the ACLs that match filters, and returns them. */
import { type DeleteAclsRequest, type DeleteAclsResponseInput, deleteAclsApi } from '@ottla/kafka-protocol';
import { filterOf, securityDisabled } from './acl-filters.ts';
import { type ApiHandler, defineHandler, type KafkaCall, messageOrNull } from './handler.ts';

export const deleteAclsHandler: ApiHandler = defineHandler(deleteAclsApi, {
  versions: [1, 3],
  exclusive: true,
  respond,
});

async function respond({ listener, caller }: KafkaCall, request: DeleteAclsRequest): Promise<DeleteAclsResponseInput> {
  const { acls } = listener.services;
  const results = acls.isEnforced
    ? await acls.delete(caller, request.filters.map(filterOf))
    : request.filters.map(() => ({ outcome: securityDisabled, deleted: [] }));
  const filterResults = results.map(({ outcome, deleted }) => ({
    errorCode: outcome.code,
    errorMessage: messageOrNull(outcome),
    matchingAcls: deleted.map(({ pattern: patternType, permission: permissionType, ...rest }) => {
      return { errorCode: 0, errorMessage: null, ...rest, patternType, permissionType };
    }),
  }));
  return { throttleTimeMs: 0, filterResults };
}
