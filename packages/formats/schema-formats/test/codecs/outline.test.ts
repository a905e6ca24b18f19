/** The outline of a message has exactly the fields of its descriptor, which the encoder uses. */
import { readdirSync, readFileSync } from 'node:fs';
import type { DescMessage } from '@bufbuild/protobuf';
import { nestedTypes } from '@bufbuild/protobuf/reflect';
import { expect, test } from 'vitest';
import { type Outline, parseOutline } from '../../src/codecs/protobuf/outline.ts';
import { parseSchema } from '../../src/index.ts';
import { builtInPaths } from '../../src/protobuf/built-in.ts';

const folder = new URL('../protos/', import.meta.url);
const references = readdirSync(folder).map((name) => ({ name, text: readFileSync(new URL(name, folder), 'utf8') }));
const parse = (text: string) => parseSchema({ type: 'PROTOBUF', text, references });

function expectFields(
  outline: Outline | undefined,
  message: DescMessage | undefined,
  seen: Map<unknown, unknown>,
): void {
  const isReferenced = references.some(({ name }) => name === message?.file.proto.name);
  if (message === undefined || isReferenced) {
    expect(outline).toBeUndefined();
    return;
  }
  if (seen.get(outline) === message) return;
  seen.set(outline, message);
  expect([...outline!.fields.keys()].sort(), message.typeName).toEqual(
    message.fields.map(({ jsonName }) => jsonName).sort(),
  );
  for (const field of message.fields) {
    const inner = outline!.fields.get(field.jsonName);
    expect(inner?.isMap ?? false, field.name).toBe(field.fieldKind === 'map');
    expectFields(field.fieldKind === 'map' ? inner?.fields.get('value') : inner, field.message, seen);
  }
}

/** As written, and as the text of its descriptor, which spells out the entries of maps. */
async function expectOutlines(written: string): Promise<void> {
  const descriptor = (await parse(written)).formatted('serialized');
  for (const text of [written, (await parse(descriptor)).text]) {
    const { file } = await parse((await parse(text)).text);
    if (file.messages.length === 0) expect(() => parseOutline(text, undefined)).toThrow('no such message');
    else expectFields(parseOutline(text, undefined), file.messages[0], new Map());
    for (const type of nestedTypes(file))
      if (type.kind === 'message') expectFields(parseOutline(text, type.typeName), type, new Map());
  }
}

test.each(references)('the outlines of $name', ({ text }) => expectOutlines(text));

test('the outlines of groups, and of types with the same name', () =>
  expectOutlines(`package a.b; import "google/protobuf/timestamp.proto";
    extend M { optional group Early = 100 { optional M m = 1; } }
    message M {
      message Timestamp { optional int32 inner = 1; }
      optional Timestamp one = 1;
      optional b . Timestamp two = 2 [json_name = "t\\x77" 'o!'];
      map<string, google.protobuf.Timestamp> three = 3;
      repeated group Line_Item = 4 { oneof kind { group M = 1 { optional .a.b.M up = 1; optional M same = 2; } } }
      extensions 100;
    }
    message Timestamp { optional Early outer = 1; }`));

test('the outlines of all built-in messages', async () => {
  const imports = builtInPaths.map((path) => `import "${path}";`).join('');
  const messages = [...(await parse(imports)).registry].filter(({ kind }) => kind === 'message');
  const fields = messages.map(({ typeName }, index) => `optional ${typeName} field${index} = ${index + 1};`);

  expect(fields.length).toBeGreaterThan(80);
  await expectOutlines(`${imports} message All { ${fields.join('')} }`);
});
