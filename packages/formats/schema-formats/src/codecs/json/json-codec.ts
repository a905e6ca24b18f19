/** The codec for JSON text that a JSON Schema describes. */
import type { RE2JS } from 're2js';
import { attempt } from '../../attempt.ts';
import type { JsonSchema } from '../../json/types.ts';
import { printJson } from '../../json-text.ts';
import { ByteReader } from '../bytes.ts';
import { type Codec, fail, shortened } from '../codec.ts';
import { isPlainJson, jsonTree, parseExact, refuseLossy, stringifyExact, WrittenJson } from '../exact-json.ts';
import { patternLengthMax } from '../limits.ts';
import { boundedPattern } from './backtracking.ts';
import type { Compiler } from './check.ts';
import { shownJson } from './shown-json.ts';
import { withTypedNumbers } from './typed-numbers.ts';
import { validatorOf } from './validator.ts';

/** Writing checks the schema. Reading checks only a reader's schema, so that the records of a lax producer can still be inspected. */
export async function jsonCodec(
  schema: JsonSchema,
  reader: JsonSchema | undefined,
  allowsBacktracking: boolean,
): Promise<Codec> {
  const check = await loadValidator(schema, allowsBacktracking);
  const checkRead = reader && (await loadValidator(reader, allowsBacktracking));
  const encodeText = (text: string, prefix: Uint8Array = new Uint8Array(0)): Uint8Array => {
    const bytes = Buffer.allocUnsafe(prefix.length + Buffer.byteLength(text));
    bytes.set(prefix);
    bytes.write(text, prefix.length);
    return bytes;
  };
  const textOf = (bytes: Uint8Array, start = 0): string => new ByteReader(bytes, start).text(bytes.length - start);
  return {
    encode: (value, prefix) => {
      const text = value instanceof WrittenJson ? value.text : stringifyExact(value);
      if (isPlainJson(value)) check(value, text.length);
      else {
        refuseLossy(value);
        // Validate the parsed text instead of the value, because `toJSON` and `undefined` members change it.
        const { value: read, bigints } = parseCounting(text);
        check(read, text.length);
        if (bigints > 0) withTypedNumbers(read, [schema.root], false);
      }
      return encodeText(text, prefix);
    },
    encodeJson: (given, prefix) => {
      const text = printJson(jsonTree(given));
      check(parseExact(text), text.length);
      return encodeText(text, prefix);
    },
    decode: (bytes, start) => {
      const { value, bigints } = parseCounting(textOf(bytes, start));
      checkRead?.(value, bytes.length);
      return bigints > 0 ? withTypedNumbers(value, [(reader ?? schema).root], reader === undefined) : value;
    },
    decodeJson: (bytes, start) => shownJson(textOf(bytes, start)),
    validate: (bytes, start) => check(parseExact(textOf(bytes, start)), bytes.length),
  };
}

/** Parses JSON and counts its bigints, so that the caller can skip `withTypedNumbers` if there are none. */
function parseCounting(text: string): { readonly value: unknown; readonly bigints: number } {
  let bigints = 0;
  const value = parseExact(text, (digits) => {
    bigints += 1;
    return BigInt(digits);
  });
  return { value, bigints };
}

async function loadValidator(schema: JsonSchema, allowsBacktracking: boolean): Promise<ReturnType<typeof validatorOf>> {
  const hasPatterns = [schema.document, ...schema.references.values()].some((json) =>
    printJson(json).includes('"pattern'),
  );
  const engine = hasPatterns ? (await import('re2js')).RE2JS : undefined;
  return validatorOf(schema, (source) => patternOf(source, engine, allowsBacktracking));
}

/** Compiles a pattern with RE2, which takes linear time. One that RE2 rejects, such as a lookaround, needs a backtracking matcher. */
function patternOf(
  source: string,
  engine: typeof RE2JS | undefined,
  allowsBacktracking: boolean,
): ReturnType<Compiler['patternOf']> {
  const linear =
    source.length > patternLengthMax ? undefined : attempt(() => engine?.compile(engine.translateRegExp(source)));
  if (linear !== undefined) {
    const size = linear.programSize();
    return (text, work) => {
      work.spend(1 + (text.length * size) / 16);
      return linear.test(text);
    };
  }
  const native = allowsBacktracking
    ? (attempt(() => new RegExp(source, 'u')) ?? attempt(() => new RegExp(source)))
    : undefined;
  if (native !== undefined) return (text) => native.test(text);
  return (
    attempt(() => boundedPattern(source)) ??
    (() => fail(`the pattern ${shortened(source)} cannot be checked; simplify it, and use the syntax of JavaScript`))
  );
}
