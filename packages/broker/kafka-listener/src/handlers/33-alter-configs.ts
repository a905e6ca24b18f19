/** AlterConfigs (33), versions 0 to 2: replaces all configs of a resource. */
import { ErrorCode, outcome } from '@ottla/base';
import { type AlterConfigsResponseInput, alterConfigsApi } from '@ottla/kafka-protocol';
import { repeatedResources, resourceKey } from '@ottla/metadata-core';
import type { AlteredResource } from '@ottla/services';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const alterConfigsHandler: ApiHandler = defineHandler(alterConfigsApi, {
  versions: [0, 2],
  exclusive: true,
  async respond(call, request) {
    const { validateOnly } = request;
    const requested = request.resources.map(({ resourceType: type, resourceName: name, configs }) => ({
      ...{ type, name, isRepeated: new Set(configs.map((config) => config.name)).size < configs.length },
      configs: new Map(configs.map((config) => [config.name, config.value])),
    }));
    const twice = repeatedResources(requested);
    const isRefused = (one: (typeof requested)[number]): boolean => one.isRepeated && !twice.has(resourceKey(one));
    const resources = requested.filter((one) => !isRefused(one));
    const altered = (await call.listener.services.configs.replace(call.caller, { resources, validateOnly })).values();
    const repeated = outcome(ErrorCode.INVALID_REQUEST, 'The request names a config of this resource more than once.');
    return alteredResponse(
      requested.map((one) => {
        const done = isRefused(one) ? undefined : altered.next().value;
        return done ?? { type: one.type, name: one.name, outcome: repeated };
      }),
    );
  },
});

/** The response for both APIs that alter configs. */
export function alteredResponse(altered: readonly AlteredResource[]): AlterConfigsResponseInput {
  return {
    responses: altered.map(({ type, name, outcome }) => ({
      ...errorFields(outcome),
      resourceType: type,
      resourceName: name,
    })),
  };
}
