/** DeleteAcls (31), versions 1 to 3: deletes the ACLs that match filters, and returns them. */
import {
  ApiKey,
  type DeleteAclsRequest,
  type DeleteAclsResponseInput,
  decodeDeleteAclsRequest,
  encodeDeleteAclsResponse,
} from '@ottla/kafka-protocol';
import { filterOf, securityDisabled } from './acl-filters.ts';
import { type AnyApiHandler, type ApiHandler, answerLater, type KafkaCall, messageOrNull, sealed } from './handler.ts';

const handler: ApiHandler<DeleteAclsRequest, DeleteAclsResponseInput> = {
  key: ApiKey.DeleteAcls,
  minVersion: 1,
  maxVersion: 3,
  exclusive: true,
  decode: decodeDeleteAclsRequest,
  encode: encodeDeleteAclsResponse,
  handle(call, request, answer) {
    answerLater(call, respond(call, request), answer);
  },
};

/** DeleteAcls. */
export const deleteAclsHandler: AnyApiHandler = sealed(handler);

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
