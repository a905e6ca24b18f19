/**
 * Converts a message to JSON for display if Protobuf's standard mapping rejects it. Only the offending field differs from that mapping: a
 * Timestamp, Duration or FieldMask is an object with its fields, and an Any of an unknown type has its bytes in `value`.
 */
import {
  type DescExtension,
  type DescField,
  fromBinary,
  getExtension,
  isMessage,
  type Registry,
  toJson,
} from '@bufbuild/protobuf';
import {
  isReflectList,
  isReflectMap,
  isReflectMessage,
  type ReflectMessage,
  reflect,
} from '@bufbuild/protobuf/reflect';
import { type Any, hasCustomJsonRepresentation } from '@bufbuild/protobuf/wkt';
import { attempt } from '../../attempt.ts';
import { isBytes } from '../codec.ts';
import { valueDepthMax } from '../limits.ts';
import { layoutOf } from './layout.ts';

export function shownJson(message: ReflectMessage, registry: Registry, depth = 0): unknown {
  const { desc } = message;
  const shown = (field: DescField): unknown => valueJson(field, message.get(field), registry, depth + 1);
  const name = hasCustomJsonRepresentation(desc) ? desc.name : undefined;
  if (name === 'Any') return anyJson(message.message as Any, registry, depth);
  if (name === 'Struct' || name === 'ListValue') return desc.fields.map(shown)[0];
  if (name === 'Value') return desc.fields.filter((field) => message.isSet(field)).map(shown)[0] ?? null;
  const standard = name === undefined ? undefined : attempt(() => toJson(desc, message.message));
  if (standard !== undefined) return standard;
  const { template } = layoutOf(desc);
  const fields = message.sortedFields.filter(
    (field) => message.isSet(field) || Object.hasOwn(template, field.jsonName),
  );
  const numbers = new Set(message.getUnknown()?.map(({ no }) => no));
  const extensions = [...numbers].flatMap((number) => registry.getExtensionFor(desc, number) ?? []);
  return Object.fromEntries([
    ...fields.map((field) => [field.jsonName, shown(field)] as const),
    ...extensions.map((one) => [one.jsonName, extensionJson(one, message, registry, depth + 1)] as const),
  ]);
}

function valueJson(field: DescField | DescExtension, value: unknown, registry: Registry, depth: number): unknown {
  const part = (one: unknown): unknown => valueJson(field, one, registry, depth);
  if (isReflectMessage(value)) return shownJson(value, registry, depth);
  if (field.message !== undefined && isMessage(value)) return shownJson(reflect(field.message, value), registry, depth);
  if (isReflectList(value) || Array.isArray(value)) return [...(value as Iterable<unknown>)].map(part);
  if (isReflectMap(value)) return Object.fromEntries([...value].map(([key, one]) => [String(key), part(one)]));
  if (field.enum?.typeName === 'google.protobuf.NullValue') return null;
  if (field.enum !== undefined) return field.enum.value[value as number]?.name ?? value;
  if (isBytes(value)) return base64(value);
  return typeof value === 'bigint' || (typeof value === 'number' && !Number.isFinite(value)) ? String(value) : value;
}

function anyJson({ typeUrl, value }: Any, registry: Registry, depth: number): unknown {
  if (typeUrl === '' && value.length === 0) return {};
  const desc = depth > valueDepthMax ? undefined : registry.getMessage(typeUrl.slice(typeUrl.lastIndexOf('/') + 1));
  const inner = desc && attempt(() => fromBinary(desc, value));
  if (desc === undefined || inner === undefined) return { '@type': typeUrl, value: base64(value) };
  const json = shownJson(reflect(desc, inner), registry, depth + 1);
  const fields = json as object;
  return { ...(hasCustomJsonRepresentation(desc) ? { value: json } : fields), '@type': typeUrl };
}

/** The bytes of an extension are not validated. If they are no value, they are shown as they are. */
function extensionJson(extension: DescExtension, message: ReflectMessage, registry: Registry, depth: number): unknown {
  const value = depth > valueDepthMax ? undefined : attempt((): unknown => getExtension(message.message, extension));
  if (value !== undefined) return valueJson(extension, value, registry, depth);
  return message.getUnknown()?.flatMap(({ no, data }) => (no === extension.number ? [base64(data)] : []));
}

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
