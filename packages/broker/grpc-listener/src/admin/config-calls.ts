/** The calls of the `Admin` service about configs. */
import { ErrorCode, type SettingKind } from '@ottla/base';
import { type ConfigOperation, ConfigResourceType, type NamedResource } from '@ottla/metadata-core';
import {
  adminService,
  type ConfigChange,
  ConfigType,
  type ConfigDescription as WireConfig,
  ConfigOperation as WireOperation,
  type ConfigResource as WireResource,
  ConfigResourceType as WireResourceType,
} from '@ottla/rpc';
import type { ConfigDescription } from '@ottla/services';
import { failureOf, itemError } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const configCalls: Calls = unaryCalls(adminService, {
  async describeConfigs(parts, caller, request) {
    const requested = request.resources.map(({ resource, names }) => ({
      ...resourceOf(resource),
      names: names.length === 0 ? undefined : names,
    }));
    const found = parts.services.configs.describe(caller, requested);
    return {
      results: found.map(({ outcome, configs }, slot) => ({
        resource: request.resources[slot]?.resource,
        error: itemError(outcome.code, outcome.message),
        configs: configs.map(wireConfig),
      })),
    };
  },

  async alterConfigs(parts, caller, request) {
    const altered = await parts.services.configs.alter(caller, {
      resources: request.resources.map(({ resource, changes }) => ({
        ...resourceOf(resource),
        changes: changes.map(operationOf),
      })),
      validateOnly: request.validateOnly,
    });
    return {
      results: altered.map(({ outcome }, slot) => ({
        resource: request.resources[slot]?.resource,
        error: itemError(outcome.code, outcome.message),
      })),
    };
  },
});

function resourceOf(resource: WireResource | undefined): NamedResource {
  switch (resource?.type) {
    case WireResourceType.topic:
      return { type: ConfigResourceType.topic, name: resource.name };
    case WireResourceType.broker:
      return { type: ConfigResourceType.broker, name: resource.name };
    case WireResourceType.group:
      return { type: ConfigResourceType.group, name: resource.name };
    default:
      throw failureOf(
        ErrorCode.INVALID_REQUEST,
        'a resource of the request has no type; set CONFIG_RESOURCE_TYPE_TOPIC, CONFIG_RESOURCE_TYPE_BROKER or CONFIG_RESOURCE_TYPE_GROUP',
      );
  }
}

function operationOf(change: ConfigChange): ConfigOperation {
  const { name, value } = change;
  switch (change.operation) {
    case WireOperation.set:
      return { name, operation: 'set', value };
    case WireOperation.delete:
      return { name, operation: 'delete', value: undefined };
    case WireOperation.append:
      return { name, operation: 'append', value };
    case WireOperation.subtract:
      return { name, operation: 'subtract', value };
    default:
      throw failureOf(
        ErrorCode.INVALID_REQUEST,
        `the change of ${name} has no operation; set CONFIG_OPERATION_SET or another`,
      );
  }
}

const types: Readonly<Record<SettingKind, ConfigType>> = {
  boolean: ConfigType.boolean,
  string: ConfigType.string,
  enum: ConfigType.string,
  int: ConfigType.int,
  long: ConfigType.long,
  duration: ConfigType.long,
  size: ConfigType.long,
  double: ConfigType.double,
  list: ConfigType.list,
};

/** The codes of config sources in /proto are the same as Kafka's. */
function wireConfig(config: ConfigDescription): WireConfig {
  return {
    name: config.name,
    value: config.value,
    source: config.source,
    readOnly: config.readOnly,
    sensitive: config.sensitive,
    type: types[config.declaration.kind],
    documentation: config.declaration.documentation,
    origins: config.synonyms.flatMap(({ value, source }) => (value === undefined ? [] : { value, source })),
  };
}
