/** The codec for JSON text that a JSON Schema describes. */
import type { RE2JS } from 're2js';
import type { JsonSchema } from '../../json/types.ts';
import { printJson } from '../../json-text.ts';
import { ByteReader } from '../bytes.ts';
import { type Codec, fail, shortened } from '../codec.ts';
import { isPlainJson, jsonTree, parseExact, stringifyExact } from '../exact-json.ts';
import { patternLengthMax } from '../limits.ts';
import type { Compiler } from './check.ts';
import { validatorOf } from './validator.ts';

/** Writing checks the schema. Reading checks only a reader's schema, so that the records of a lax producer can still be inspected. */
export async function jsonCodec(
  schema: JsonSchema,
  reader: JsonSchema | undefined,
  allowsBacktracking: boolean,
): Promise<Codec> {
  const check = await loadValidator(schema, allowsBacktracking);
  const checkRead = reader && (await loadValidator(reader, allowsBacktracking));
  const encodeText = (text: string, value: unknown, prefix: Uint8Array = new Uint8Array(0)): Uint8Array => {
    // What a reader gets is checked: `toJSON`, `undefined` and NaN change on the way.
    check(isPlainJson(value) ? value : parseExact(text), text.length);
    const bytes = Buffer.allocUnsafe(prefix.length + Buffer.byteLength(text));
    bytes.set(prefix);
    bytes.write(text, prefix.length);
    return bytes;
  };
  const textOf = (bytes: Uint8Array, start = 0): string => new ByteReader(bytes, start).text(bytes.length - start);
  return {
    encode: (value, prefix) => encodeText(stringifyExact(value), value, prefix),
    encodeJson: (text, prefix) => encodeText(printJson(jsonTree(text)), undefined, prefix),
    decode: (bytes, start) => {
      const value = parseExact(textOf(bytes, start));
      checkRead?.(value, bytes.length);
      return value;
    },
    decodeJson: (bytes, start) => printJson(jsonTree(textOf(bytes, start))),
    validate: (bytes, start) => check(parseExact(textOf(bytes, start)), bytes.length),
  };
}

async function loadValidator(schema: JsonSchema, allowsBacktracking: boolean): Promise<ReturnType<typeof validatorOf>> {
  const hasPatterns = [schema.document, ...schema.references.values()].some((json) =>
    printJson(json).includes('"pattern'),
  );
  const engine = hasPatterns ? (await import('re2js')).RE2JS : undefined;
  return validatorOf(schema, (source) => patternOf(source, engine, allowsBacktracking));
}

/** RE2 takes linear time. It has no lookaround and no backreferences. */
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
  return (text) =>
    native?.test(text) ??
    fail(
      `the pattern ${shortened(source)} cannot be checked; use the syntax of RE2, without lookaround, in at most ${patternLengthMax} characters`,
    );
}

function attempt<Result>(compile: () => Result): Result | undefined {
  try {
    return compile();
  } catch {
    // The caller tries another engine, or reports the pattern.
    return undefined;
  }
}
