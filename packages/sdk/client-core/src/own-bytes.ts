/** Copies bytes that are needed later. Applications and serializers may reuse their buffers as soon as a call returns. */
import { isBytes } from './arguments.ts';
import { serdes } from './serialization/serdes.ts';
import type { Serializer, SerializerContext } from './serialization/serializer.ts';

/** Other values than bytes are returned unchanged, for the caller to check. */
export function ownBytes<Value>(value: Value): Value {
  return isBytes(value) ? (Uint8Array.prototype.slice.call(value) as Value) : value;
}

/** Calls a serializer, and copies its result and the headers that it adds. */
export function serializeToOwnBytes<Value>(
  serializer: Serializer<Value>,
  value: Value,
  topic: string,
  context: SerializerContext,
): Uint8Array | null {
  if (serializer.serializeWith === undefined) {
    const bytes = serializer.serialize(value, topic);
    return Object.is(serializer, serdes.json) || Object.is(serializer, serdes.string) ? bytes : ownBytes(bytes);
  }
  const { headers } = context;
  const given = headers.slice();
  const bytes = serializer.serializeWith(value, topic, context);
  headers.forEach((header, index) => {
    if (header !== given[index]) headers[index] = { key: header.key, value: ownBytes(header.value) };
  });
  return ownBytes(bytes);
}
