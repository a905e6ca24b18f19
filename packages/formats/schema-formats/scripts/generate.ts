/** Makes `src/generated/built-in-messages.ts` from the built-in Protobuf files. `--check` only tells whether it is current. */
import { readFileSync, writeFileSync } from 'node:fs';
import type { DescriptorProto } from '@bufbuild/protobuf/wkt';
import { builtInPaths } from '../src/protobuf/built-in.ts';
import { link } from '../src/protobuf/link.ts';

const { file } = link(builtInPaths.map((path) => `import "${path}";`).join('\n'), [], false);
const messages = file.dependencies.flatMap(({ proto }) => listMessages(proto.messageType, proto.package));
const text = `/** Made by scripts/generate.ts from the built-in Protobuf files. Do not edit. */
export const builtInMessages: readonly [fullName: string, members: [name: string, type: string][] | string][] = [
${messages.map((message) => `  ${JSON.stringify(message)},`).join('\n')}
];
`;

const target = new URL('../src/generated/built-in-messages.ts', import.meta.url);
if (!process.argv.includes('--check')) writeFileSync(target, text);
else if (readFileSync(target, 'utf8') !== text) {
  console.error('built-in-messages.ts of schema-formats is not current; run npm run fix');
  process.exitCode = 1;
}

/** Each message with the JSON names and types of its fields, or the entry of a map with the type of its value. */
function listMessages(descriptors: readonly DescriptorProto[], scope: string): unknown[] {
  return descriptors.flatMap(({ name, field, nestedType, options }) => {
    const fields = field.map(({ jsonName, typeName }) => [jsonName, typeName]);
    const fullName = `${scope}.${name}`;
    return [[fullName, options?.mapEntry === true ? fields[1]?.[1] : fields], ...listMessages(nestedType, fullName)];
  });
}
