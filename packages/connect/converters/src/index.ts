/** Converters, transforms and predicates of Connect. */
import type { Plugin } from '@ottla/connect';
import { jsonConverter } from './json/converter.ts';
import { bytesConverter, numberConverter, stringConverter } from './plain-converters.ts';
import { registryConverters } from './registry/plugins.ts';
import { cast, maskField } from './transforms/cast.ts';
import {
  extractField,
  flatten,
  hoistField,
  insertField,
  replaceField,
  setSchemaMetadata,
  valueToKey,
} from './transforms/fields.ts';
import { dropHeaders, headerFrom, insertHeader } from './transforms/headers.ts';
import { outbox } from './transforms/outbox.ts';
import { filter, predicates, regexRouter, tableRouter, timestampRouter } from './transforms/routing.ts';
import { timestampConverter } from './transforms/timestamps.ts';
import { unwrap, unwrapDocument } from './transforms/unwrap.ts';

export const converterPlugins: readonly Plugin[] = [
  ...[stringConverter, bytesConverter, numberConverter, jsonConverter, ...registryConverters],
  ...[unwrap, unwrapDocument, outbox, tableRouter, cast, maskField, timestampConverter],
  ...[extractField, flatten, hoistField, insertField, replaceField, setSchemaMetadata, valueToKey],
  ...[dropHeaders, headerFrom, insertHeader, filter, regexRouter, timestampRouter, ...predicates],
];
