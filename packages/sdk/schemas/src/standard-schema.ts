/** Values as JSON that a Standard Schema (standardschema.dev) checks, such as one of Zod, Valibot or ArkType. */
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@ottla/base';
import {
  type Deserializer,
  InvalidOptionError,
  immediateSerializer,
  type RecordPart,
  registerEarlyEncoder,
  type Serializer,
  type SerializerContext,
  serdes,
} from '@ottla/client-core';
import { CodecError, exactNumberOf, parseExact, readFrame, refuseLossy, stringifyExact } from '@ottla/schema-formats';
import { jsonSchema } from './formats.ts';
import type { SchemaRegistry } from './schema-registry.ts';
import type { SchemaSerde } from './schema-serde.ts';
import { RegistryError } from './types.ts';
import { explainOpenObject, exportOptionsOf, reviveDates, warnOfKeptPatterns } from './zod.ts';

interface Issue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

type Result<Output> = { readonly value: Output; readonly issues?: undefined } | { readonly issues: readonly Issue[] };

/** The part of the Standard Schema interface that Ottla uses. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly vendor?: string;
    readonly validate: (value: unknown) => Result<Output> | Promise<Result<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
    readonly jsonSchema?: {
      readonly input: (options: {
        readonly target: 'draft-07';
        readonly libraryOptions?: Record<string, unknown> | undefined;
      }) => object;
    };
  };
}

/** With a registry, the schema is registered as JSON Schema and records carry its id. Records with and without an id are read. */
export function standardSerde(
  schema: StandardSchema,
  registry: SchemaRegistry | string | undefined,
): Serializer<unknown> & Deserializer<unknown> {
  const deserialize = (bytes: Uint8Array | null, topic: string): unknown => {
    if (bytes === null) return null;
    const payload = bytes[0] === 0 || bytes[0] === 1 ? bytes.subarray(readFrame(bytes).start) : bytes;
    return valueIn(schema, serdes.string.deserialize(payload, topic) ?? '');
  };
  const textOf = (value: unknown): string | null => (value === null ? null : jsonFor(schema, value));
  if (registry === undefined)
    return { deserialize, ...immediateSerializer((value, topic) => serdes.string.serialize(textOf(value), topic)) };
  const framings = framingsOf(schema, registry);
  const frame = (text: string | null, topic: string, context: SerializerContext): Uint8Array | null =>
    framings.of(topic, context.part).serializeWith(text, topic, context);
  const serializeWith = (value: unknown, topic: string, context: SerializerContext): Uint8Array | null =>
    frame(textOf(value), topic, context);
  registerEarlyEncoder(serializeWith, (_serializer, value, topic) => {
    const text = textOf(value);
    return (context) => frame(text, topic, context);
  });
  return {
    deserialize,
    serialize: (value, topic) => framings.of(topic, 'value').serialize(textOf(value), topic),
    serializeWith,
    loadToSerialize: framings.load,
  };
}

/** The serializers that put the schema id in front of the JSON text, for each topic. */
interface Framings {
  of(topic: string, part: RecordPart): SchemaSerde<string>;
  readonly load: SchemaSerde<string>['loadToSerialize'];
}

/** One way to describe a schema to the registry. */
interface Form {
  readonly document: object;
  readonly serde: SchemaSerde<string>;
  readonly keepsPatterns: boolean;
}

/**
 * The JSON Schemas to try to register, best first: without Zod's patterns that have flags, and with dates as text. The others are for a
 * subject that has such a pattern, or any value for a date, and refuses a change. A program that wrote to it before then still can.
 */
function formsOf(schema: StandardSchema, registry: SchemaRegistry | string): [Form, ...Form[]] {
  const formOf = (document: object, keepsPatterns: boolean): Form => ({
    document,
    serde: jsonSchema<string>(document, { registry, jsonText: true }),
    keepsPatterns,
  });
  if (schema['~standard'].vendor !== 'zod') return [formOf(jsonSchemaOf(schema), false)];
  const forms: Form[] = [];
  for (const dates of ['text', 'any'] as const)
    for (const patterns of ['omitted', 'kept'] as const) {
      const document = jsonSchemaOf(schema, exportOptionsOf(patterns, dates));
      if (!forms.some((form) => isDeepStrictEqual(form.document, document)))
        forms.push(formOf(document, patterns === 'kept'));
    }
  return forms as [Form, ...Form[]];
}

function framingsOf(schema: StandardSchema, registry: SchemaRegistry | string): Framings {
  const { vendor } = schema['~standard'];
  const [preferred, ...others] = formsOf(schema, registry);
  const accepted = { key: new Map<string, Form>(), value: new Map<string, Form>() };
  const of: Framings['of'] = (topic, part) => (accepted[part].get(topic) ?? preferred).serde;

  async function fallBack(
    refusal: unknown,
    topic: string,
    part: RecordPart,
    options: { readonly readOnly?: boolean },
  ): Promise<void> {
    if (!isFinalRefusal(refusal)) throw refusal;
    for (const form of others) {
      try {
        await form.serde.loadToSerialize(topic, part, options);
      } catch (thrown) {
        if (isFinalRefusal(thrown)) continue;
        throw thrown;
      }
      if (form.keepsPatterns && !accepted[part].has(topic)) warnOfKeptPatterns(`${topic}-${part}`, refusal);
      accepted[part].set(topic, form);
      return;
    }
    throw refusal;
  }

  return {
    of,
    load: (topic, part = 'value', options = {}) =>
      of(topic, part)
        .loadToSerialize(topic, part, options)
        ?.catch((thrown: unknown) => fallBack(thrown, topic, part, options))
        .catch((thrown: unknown) => explainOpenObject(thrown, `${topic}-${part}`, vendor)),
  };
}

const isFinalRefusal = (thrown: unknown): thrown is RegistryError =>
  thrown instanceof RegistryError && !thrown.retriable;

function jsonSchemaOf({ '~standard': standard }: StandardSchema, libraryOptions?: Record<string, unknown>): object {
  try {
    if (standard.jsonSchema !== undefined) return standard.jsonSchema.input({ target: 'draft-07', libraryOptions });
    throw new Error('its library does not offer Standard JSON Schema');
  } catch (thrown) {
    throw new InvalidOptionError(
      `the schema cannot be registered as JSON Schema: ${messageOf(thrown)}; leave out the option registry`,
    );
  }
}

/**
 * JSON from which a consumer gets what the schema makes of the value. That is the schema's output, with defaults and without stripped
 * properties. If the schema transforms values, it is the input, because the consumer transforms it again.
 */
function jsonFor(schema: StandardSchema, input: unknown): string {
  const output = outputOf(validated(schema, input));
  let similar: string | undefined;
  let problem = 'the schema makes another value of it';
  for (const candidate of [output, input]) {
    try {
      const text = stringifyExact(candidate);
      const read = valueIn(schema, text);
      if (isDeepStrictEqual(read, output)) return text;
      refuseLossy(candidate);
      // JSON drops properties that are undefined.
      if (stringifyExact(read) === stringifyExact(output)) similar ??= text;
    } catch (thrown) {
      problem = messageOf(thrown);
    }
  }
  if (similar !== undefined) return similar;
  throw new CodecError(
    `a consumer could not read it from JSON (${problem}); let the schema convert such values, as z.coerce.date() does`,
  );
}

/** JSON writes the number 1e20 like an integer. So if the schema refuses bigints, it gets numbers where they round nothing. */
function valueIn(schema: StandardSchema, text: string): unknown {
  try {
    return checkedWithDates(schema, parseExact(text));
  } catch (thrown) {
    const withNumbers = parseExact(text, (digits) => exactNumberOf(BigInt(digits)) ?? BigInt(digits));
    if (isDeepStrictEqual(withNumbers, parseExact(text))) throw thrown;
    return checkedWithDates(schema, withNumbers);
  }
}

/** Validates `value`, and turns text into dates in place where Zod expects them. Each further pass has converted one, so the loop ends. */
function checkedWithDates(schema: StandardSchema, value: unknown): unknown {
  const holder = { value };
  for (;;) {
    const result = validated(schema, holder.value);
    const isZod = schema['~standard'].vendor === 'zod';
    if (result.issues === undefined || !isZod || !reviveDates(holder, 'value', result.issues)) return outputOf(result);
  }
}

function validated({ '~standard': standard }: StandardSchema, value: unknown): Result<unknown> {
  const result = standard.validate(value);
  if ('then' in result) {
    result.catch(() => undefined);
    throw new CodecError('the schema validates asynchronously, or one of its functions has thrown');
  }
  return result;
}

function outputOf(result: Result<unknown>): unknown {
  if (result.issues === undefined) return result.value;
  const lines = result.issues.slice(0, 5).map(({ message, path = [] }) => {
    const steps = path.map((step) => String(typeof step === 'object' ? step.key : step));
    return steps.length === 0 ? message : `${steps.join('.')}: ${message}`;
  });
  throw new CodecError(lines.join('; '));
}
