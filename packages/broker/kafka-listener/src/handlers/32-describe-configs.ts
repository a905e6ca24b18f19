/**
 * DescribeConfigs (32), versions 1 to 4, for topics, brokers and groups: effective values with their source, type, synonyms and
 * documentation. Most topics have the same configs. A list of configs is therefore encoded once, and all topics that have
 * it share the bytes.
 */
import { ErrorCode, type SettingKind } from '@ottla/base';
import {
  type DescribeConfigsRequest,
  type DescribeConfigsResponseInput,
  describeConfigsApi,
  encodeDescribeConfigsResponse,
  Writer,
} from '@ottla/kafka-protocol';
import { ConfigSource } from '@ottla/metadata-core';
import type { ConfigDescription, KnownDescriptions } from '@ottla/services';
import { resourcesDescribedPerTurnMax } from '../limits.ts';
import { type ApiHandler, defineHandler, messageOrNull } from './handler.ts';

type Result = DescribeConfigsResponseInput['results'][number];
type Config = Result['configs'][number];

/** A result whose configs are encoded already. */
type EncodedResult = Omit<Result, 'configs'> & { readonly configs: Uint8Array };

interface EncodedResponse {
  readonly throttleTimeMs: number;
  readonly results: readonly EncodedResult[];
}

const api = { ...describeConfigsApi, encodeResponse };

export const describeConfigsHandler: ApiHandler = defineHandler(api, {
  versions: [1, 4],
  async respond(call, request) {
    const { caller, listener, version } = call;
    if (!request.resources.every(({ resourceType }) => resourceTypes.has(resourceType)))
      return refusedOf(request, version);
    const known: KnownDescriptions = new Map();
    const encoded = new Map<readonly ConfigDescription[], Uint8Array>();
    const results: EncodedResult[] = [];
    for (let at = 0; at < request.resources.length; at += resourcesDescribedPerTurnMax) {
      if (at > 0) await listener.nextTurn();
      const requested = request.resources
        .slice(at, at + resourcesDescribedPerTurnMax)
        .map(({ resourceType: type, resourceName: name, configurationKeys }) => {
          return { type, name, names: configurationKeys ?? undefined };
        });
      for (const { type, name, outcome, configs } of listener.services.configs.describe(caller, requested, known)) {
        const bytes = encoded.getOrInsertComputed(configs, () =>
          encodedConfigs(
            configs.map((config) => configResult(version, request, config)),
            version,
          ),
        );
        const errorMessage = messageOrNull(outcome) ?? '';
        results.push({ errorCode: outcome.code, errorMessage, resourceType: type, resourceName: name, configs: bytes });
      }
    }
    return { throttleTimeMs: 0, results };
  },
});

/** Kafka's codes of value types. */
const configTypes: Readonly<Record<SettingKind, number>> = {
  boolean: 1,
  string: 2,
  enum: 2,
  int: 3,
  long: 5,
  duration: 5,
  size: 5,
  double: 6,
  list: 7,
};

/** Topic configs without a default synonym, as in Kafka: the broker config in the same unit has no default. */
const withoutDefault: ReadonlySet<string> = new Set([
  'errors.deadletterqueue.group.enable',
  'flush.ms',
  'follower.replication.throttled.replicas',
  'leader.replication.throttled.replicas',
  'remote.log.copy.disable',
  'remote.log.delete.on.disable',
  'remote.storage.enable',
  'retention.ms',
  'segment.jitter.ms',
  'segment.ms',
]);

/** Kafka's resource types. A request with any other type is refused as a whole. */
const resourceTypes: ReadonlySet<number> = new Set([2, 4, 8, 16, 32]);

function refusedOf({ resources }: DescribeConfigsRequest, version: number): EncodedResponse {
  const errorMessage = `The request names a resource of an unknown type; there are ${[...resourceTypes].join(', ')}.`;
  const configs = encodedConfigs([], version);
  const results = resources.map(({ resourceType, resourceName }) => {
    return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage, resourceType, resourceName, configs };
  });
  return { throttleTimeMs: 0, results };
}

function encodeResult(writer: Writer, result: EncodedResult, version: number): void {
  writer.int16(result.errorCode);
  writer.nullableString(version >= 4, result.errorMessage);
  writer.int8(result.resourceType);
  writer.string(version >= 4, result.resourceName);
  writer.encoded(result.configs);
  if (version >= 4) writer.uvarint(0);
}

/** Encodes a list of configs on its own, by encoding a response that contains nothing else and cutting the list out. */
function encodedConfigs(configs: readonly Config[], version: number): Uint8Array {
  const [lengthBytes, tagBytes] = version >= 4 ? [1, 2] : [4, 0];
  const startBytes = responseWith([], version).length - lengthBytes - tagBytes;
  const response = responseWith(configs, version);
  return response.subarray(startBytes, response.length - tagBytes);
}

function responseWith(configs: readonly Config[], version: number): Uint8Array {
  const writer = new Writer();
  const result = { errorCode: 0, errorMessage: '', resourceType: 0, resourceName: '', configs };
  encodeDescribeConfigsResponse(writer, { throttleTimeMs: 0, results: [result] }, version);
  return Buffer.concat(writer.finish());
}

function configResult(version: number, request: DescribeConfigsRequest, config: ConfigDescription): Config {
  const { name, value, source, readOnly, sensitive, declaration, synonyms } = config;
  const base = {
    name,
    value: value ?? null,
    readOnly,
    configSource: source,
    isSensitive: sensitive,
    synonyms: request.includeSynonyms
      ? synonyms
          .filter((synonym) => synonym.source !== ConfigSource.default || !withoutDefault.has(name))
          .map((synonym) => ({ name: synonym.name, value: synonym.value ?? null, source: synonym.source }))
      : [],
  };
  if (version < 3) return base;
  const documentation = request.includeDocumentation ? declaration.documentation : null;
  return { ...base, configType: configTypes[declaration.kind], documentation };
}

function encodeResponse(writer: Writer, { throttleTimeMs, results }: EncodedResponse, version: number): void {
  writer.int32(throttleTimeMs);
  writer.array(version >= 4, results, encodeResult, version);
  if (version >= 4) writer.uvarint(0);
}
