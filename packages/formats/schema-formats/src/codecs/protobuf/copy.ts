/** Copies what `writeMessage` reads. It calls only the getters of fields, because another one may load a relation from a database. */

import { type Fields, fail, inside, isBytes, isFields, refuseOpaque, setOwn } from '../codec.ts';
import { valueDepthMax } from '../limits.ts';
import type { Outline } from './outline.ts';
import { setFieldsOf } from './set-fields.ts';

/** A member of the wrong kind or with an unknown name stays as it is, so that the encoder refuses it. */
export function copyMessage(outline: Outline | undefined, given: unknown, depth = 1): unknown {
  if (isBytes(given)) return new Uint8Array(given);
  if (outline === undefined || !isFields(given)) return given;
  const { isMap, fields } = outline;
  const value = setFieldsOf(given);
  if (!isMap) refuseOpaque(value, fields);
  if (!isMap && depth > valueDepthMax)
    fail(`the value has more than ${valueDepthMax} nested levels, or contains itself`);
  const copy: Fields = {};
  for (const name of isMap ? Object.keys(value) : new Set([...Object.keys(value), ...fields.keys()])) {
    if (name in Object.prototype && !Object.hasOwn(value, name)) continue;
    const inner = fields.get(isMap ? 'value' : name);
    const copyOf = (one: unknown): unknown => copyMessage(inner, one, isMap ? depth : depth + 1);
    const member = value[name];
    try {
      setOwn(copy, name, Array.isArray(member) ? Array.from(member, copyOf) : copyOf(member));
    } catch (thrown) {
      throw inside(name, thrown);
    }
  }
  return copy;
}
