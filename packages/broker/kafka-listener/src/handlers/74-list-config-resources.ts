/**
 * ListConfigResources (74), versions 0 to 1: the resources with configs. Version 0 asks only for client metrics, which
 * are not supported.
 */
import { ErrorCode } from '@ottla/base';
import { listConfigResourcesApi } from '@ottla/kafka-protocol';
import { ConfigResourceType } from '@ottla/metadata-core';
import { type ApiHandler, defineHandler } from './handler.ts';

export const listConfigResourcesHandler: ApiHandler = defineHandler(listConfigResourcesApi, {
  versions: [0, 1],
  respond(call, request) {
    const found = call.listener.services.configs.resources(call.caller);
    if (!found.ok) return { errorCode: found.outcome.code, configResources: [] };
    if (call.version === 0) return { errorCode: ErrorCode.NONE, configResources: [] };
    const { resourceTypes } = request;
    if (resourceTypes.some((type) => !knownTypes.has(type)))
      return { errorCode: ErrorCode.UNSUPPORTED_VERSION, configResources: [] };
    const wanted = resourceTypes.length === 0 ? knownTypes : new Set(resourceTypes);
    return {
      errorCode: ErrorCode.NONE,
      configResources: found.reply
        .filter(({ type }) => wanted.has(type))
        .map(({ type, name }) => ({ resourceType: type, resourceName: name })),
    };
  },
});

/** Broker loggers and client metrics: Kafka lists these types, but they do not exist here. */
const typesWithoutResources: readonly number[] = [8, 16];
const knownTypes: ReadonlySet<number> = new Set([...Object.values(ConfigResourceType), ...typesWithoutResources]);
