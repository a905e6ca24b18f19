/** IncrementalAlterConfigs (44), versions 0 to 1: changes single configs and keeps the others (KIP-339). */
import { ErrorCode, outcome } from '@ottla/base';
import { type IncrementalAlterConfigsRequest, incrementalAlterConfigsApi } from '@ottla/kafka-protocol';
import { type ConfigOperation, repeatedResources, resourceKey } from '@ottla/metadata-core';
import { alteredResponse } from './33-alter-configs.ts';
import { type ApiHandler, defineHandler } from './handler.ts';

export const incrementalAlterConfigsHandler: ApiHandler = defineHandler(incrementalAlterConfigsApi, {
  versions: [0, 1],
  exclusive: true,

  /** Passes the resources with valid operations to the service, and merges the results with errors for the others, in request order. */
  async respond(call, request) {
    const resources = request.resources.map(({ resourceType: type, resourceName: name, configs }) => ({
      type,
      name,
      changes: configs.map(changeOf),
    }));
    const repeated = repeatedResources(resources);
    const known = resources.flatMap(({ changes, ...resource }) => {
      const all = changes.filter((change) => change !== undefined);
      // A resource that is given several times is refused for that reason, whatever the operations are.
      const isKnown = all.length === changes.length || repeated.has(resourceKey(resource));
      return isKnown ? [{ ...resource, changes: all }] : [];
    });
    const { validateOnly } = request;
    const altered = (
      await call.listener.services.configs.alter(call.caller, { resources: known, validateOnly })
    ).values();
    const unknown = outcome(
      ErrorCode.INVALID_REQUEST,
      'The operation must be 0 set, 1 delete, 2 append or 3 subtract.',
    );
    return alteredResponse(
      resources.map(({ type, name, changes }) => {
        const isRefused = changes.includes(undefined) && !repeated.has(resourceKey({ type, name }));
        const done = isRefused ? undefined : altered.next().value;
        return done ?? { type, name, outcome: unknown };
      }),
    );
  },
});

const operations: ReadonlyMap<number, ConfigOperation['operation']> = new Map([
  [0, 'set'],
  [1, 'delete'],
  [2, 'append'],
  [3, 'subtract'],
]);

function changeOf(
  config: IncrementalAlterConfigsRequest['resources'][number]['configs'][number],
): ConfigOperation | undefined {
  const operation = operations.get(config.configOperation);
  return operation === undefined ? undefined : { name: config.name, operation, value: config.value ?? undefined };
}
