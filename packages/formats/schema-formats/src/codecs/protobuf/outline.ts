/**
 * Finds the properties that the encoder reads of a message. The descriptors have them too, but only after an asynchronous import of the
 * Protobuf library, which is too slow for the start of each program.
 */
import { builtInMessages } from '../../generated/built-in-messages.ts';
import { joined, namesFor } from '../../protobuf/syntax.ts';
import { fail } from '../codec.ts';
import { declaredMessagesOf, type Members } from './declared-messages.ts';

/** A message or a map. Scalars and enums have no outline. */
export interface Outline {
  readonly isMap: boolean;
  /** By their JSON names. A map has only `value`. */
  readonly fields: Map<string, Outline | undefined>;
}

/** `message` may lack the package; default: the first one. May throw for an invalid schema. */
export function outlineOf(text: string, message: string | undefined): Outline {
  const { packageName, messages } = declaredMessagesOf(text);
  const declared = new Map<string, Members>([...builtInMessages, ...messages]);
  const outlines = new Map<string | undefined, Outline>(
    [...declared].map(([name, members]) => [name, { isMap: typeof members === 'string', fields: new Map() }]),
  );
  for (const [scope, members] of declared)
    for (const [name, type] of typeof members === 'string' ? [['value', members] as const] : members) {
      const fullName = [...namesFor(type, scope)].find((one) => declared.has(one));
      outlines.get(scope)?.fields.set(name, outlines.get(fullName));
    }
  const own = messages.map(([name]) => name);
  const root =
    message === undefined ? own[0] : [message, joined(packageName, message)].find((name) => own.includes(name));
  return outlines.get(root) ?? fail('the schema has no such message');
}
