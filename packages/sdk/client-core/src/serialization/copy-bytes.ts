/** Copies bytes that are needed later. Applications and serializers may reuse their buffers as soon as a call returns. */
import { isBytes } from '../arguments/arguments.ts';
import { serdes } from './serdes.ts';
import type { Serializer, SerializerContext } from './serializer.ts';
import { runSerializer } from './waiting-value.ts';

/** Other values than bytes are returned unchanged, for the caller to check. */
export function copyBytes<Value>(value: Value): Value {
  return isBytes(value) ? (Uint8Array.prototype.slice.call(value) as Value) : value;
}

/** Calls a serializer, and copies its result and the headers that it adds. */
export function serializeAndCopy<Value>(
  serializer: Serializer<Value>,
  value: Value,
  topic: string,
  context: SerializerContext,
): Uint8Array | null {
  if (serializer.serializeWith === undefined) {
    const bytes = runSerializer(serializer, value, topic, context);
    // These two allocate new bytes for each value.
    return Object.is(serializer, serdes.json) || Object.is(serializer, serdes.string) ? bytes : copyBytes(bytes);
  }
  const { headers } = context;
  const given = headers.slice();
  const bytes = runSerializer(serializer, value, topic, context);
  headers.forEach((header, index) => {
    if (header !== given[index]) headers[index] = { key: header.key, value: copyBytes(header.value) };
  });
  return copyBytes(bytes);
}
