/**
 * Keeps a key or value as it was at the call, while its record waits for a schema.
 *
 *     const sending = producer.send({ topic, value: order }); // waits for the registry
 *     order.state = 'shipped'; // must not be stored
 *
 * Ottla's own serializers need the registry only for the schema id. So they encode the value at the call, and add the id later.
 * Nothing is known about any other serializer, so it gets a snapshot of the value after the load.
 */
import { weakMapOfAllCopies } from '@ottla/base';
import type { RecordPart, Serializer, SerializerContext } from './serializer.ts';
import { takeSnapshot } from './snapshot.ts';

/** Returns the bytes of a value, once its serializer has loaded. */
export type FinishSerializing = (context: SerializerContext, serializer: Serializer<unknown>) => Uint8Array | null;

/** Reads the value at once, and throws if it is invalid. Returns undefined if it cannot do that without a load. */
type EarlyEncoder<Own> = (
  serializer: Own,
  value: object,
  topic: string,
  part: RecordPart,
) => FinishSerializing | undefined;

/** Stands in for a key or value in its record, until `runSerializer` gets it. Use it once. */
class WaitingValue {
  readonly finish: FinishSerializing;

  constructor(finish: FinishSerializing) {
    this.finish = finish;
  }
}

const earlyEncoders = weakMapOfAllCopies<object, EarlyEncoder<never>>('earlyEncoders');

/**
 * `method` is the `serializeWith` or `serialize` that the encoder replaces. The encoder belongs to the method and not to its object,
 * because a wrapper such as `{ ...serdes.json, serialize: encrypt }` must not be bypassed.
 */
export function registerEarlyEncoder<Own>(method: object, encoder: EarlyEncoder<Own>): void {
  earlyEncoders.set(method, encoder);
}

/** For a format that loads nothing, such as JSON. Its value may still wait for the schema of the key. */
export function immediateSerializer(serialize: Serializer<unknown>['serialize']): Serializer<unknown> {
  registerEarlyEncoder(serialize, (_serializer, value, topic) => {
    const bytes = serialize(value, topic);
    return () => bytes;
  });
  return { serialize };
}

/** Returns what to pass to `runSerializer` after the load, in place of the value. If the value is invalid, that call throws. */
export function keepValue<Value>(serializer: Serializer<never>, value: Value, topic: string, part: RecordPart): Value {
  if (typeof value !== 'object' || value === null) return value;
  const finish = encodeEarly(serializer, value, topic, part) ?? serializeSnapshot(value, topic);
  return new WaitingValue(finish) as Value;
}

/** Serializes a value, or the result of `keepValue`. */
export function runSerializer<Value>(
  serializer: Serializer<Value>,
  value: Value,
  topic: string,
  context: SerializerContext,
): Uint8Array | null {
  if (value instanceof WaitingValue) return value.finish(context, serializer);
  return serializer.serializeWith === undefined
    ? serializer.serialize(value, topic)
    : serializer.serializeWith(value, topic, context);
}

function encodeEarly(
  serializer: Serializer<never>,
  value: object,
  topic: string,
  part: RecordPart,
): FinishSerializing | undefined {
  // oxlint-disable-next-line typescript/unbound-method -- the method is only the key of a map
  const encoder = earlyEncoders.get(serializer.serializeWith ?? serializer.serialize);
  try {
    return encoder?.(serializer as never, value, topic, part);
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

function serializeSnapshot(value: object, topic: string): FinishSerializing {
  const restore = takeSnapshot(value);
  return (context, serializer) => runSerializer(serializer, restore(), topic, context);
}
