/** ListGroups (16), versions 0 to 5: the groups that this broker coordinates, with filters for state and type. */
import { ErrorCode } from '@ottla/base';
import {
  ApiKey,
  decodeListGroupsRequest,
  encodeListGroupsResponse,
  type ListGroupsRequest,
  type ListGroupsResponseInput,
} from '@ottla/kafka-protocol';
import { type AnyApiHandler, type ApiHandler, sealed } from './handler.ts';

const handler: ApiHandler<ListGroupsRequest, ListGroupsResponseInput> = {
  key: ApiKey.ListGroups,
  minVersion: 0,
  maxVersion: 5,
  decode: decodeListGroupsRequest,
  encode: encodeListGroupsResponse,
  handle(call, { statesFilter, typesFilter }, answer) {
    const isWanted = { state: matches(statesFilter), type: matches(typesFilter) };
    call.listener.services.groups.list(call.caller, (result) => {
      const listed = result.ok ? result.reply : [];
      const groups = listed
        .filter(({ state, type }) => isWanted.state(state) && isWanted.type(type))
        .map(({ groupId, protocolType, state, type }) => ({
          groupId,
          protocolType,
          groupState: state,
          groupType: type,
        }));
      answer({ errorCode: result.ok ? ErrorCode.NONE : result.error, groups });
    });
  },
};

/** ListGroups. */
export const listGroupsHandler: AnyApiHandler = sealed(handler);

/** An empty filter matches everything. Clients use different cases. */
function matches(filter: readonly string[]): (value: string) => boolean {
  const wanted = new Set(filter.map((value) => value.toLowerCase()));
  return (value) => wanted.size === 0 || wanted.has(value.toLowerCase());
}
