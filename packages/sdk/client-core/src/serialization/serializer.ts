/** Converts keys and values to bytes and back. */

/** The part of a record that is converted. */
export type RecordPart = 'key' | 'value';

interface Header {
  readonly key: string;
  readonly value: Uint8Array | null;
}

/** The record that is being written. A serializer may add headers to the list, and remove them. */
export interface SerializerContext {
  readonly part: RecordPart;
  readonly headers: Header[];
}

/** The record that is being read. */
export interface DeserializerContext {
  readonly part: RecordPart;
  readonly headers: readonly Header[];
}

/**
 * Converts a value to bytes; null stays null. An error that it throws rejects the send with a `SerializationError`.
 */
export interface Serializer<Value> {
  /** Returns the bytes of a key or value, or null for none. If it throws, the send rejects with a `SerializationError`. */
  serialize(value: Value, topic: string): Uint8Array | null;
  /** The producer calls this instead of `serialize`, if it exists. */
  serializeWith?(value: Value, topic: string, context: SerializerContext): Uint8Array | null;
  /**
   * Loads anything that the serializer needs for a topic, such as a schema id. Return undefined if it is already
   * loaded, to avoid a promise for each record. Records wait in order while it loads. An error with `retriable: true`
   * is retried for up to `maxBlockMs`; any other error rejects the send. With `readOnly`, the caller won't write to
   * the topic, so don't register anything.
   */
  loadToSerialize?(
    topic: string,
    part: RecordPart,
    options?: { readonly readOnly?: boolean },
  ): Promise<void> | undefined;
}

/**
 * Converts bytes to a value. `bytes` is a view that must not be kept. An error that it throws becomes a
 * `DeserializationError`.
 */
export interface Deserializer<Value> {
  /**
   * Returns the key or value for these bytes, which are null if the record has none. If it throws, the poll rejects with a
   * `DeserializationError`.
   */
  deserialize(bytes: Uint8Array | null, topic: string): Value;
  /** The consumer calls this instead of `deserialize`, if it exists. */
  deserializeWith?(bytes: Uint8Array | null, topic: string, context: DeserializerContext): Value;
  /**
   * Loads anything that is needed to deserialize these bytes, such as their schema. Return undefined if it is already
   * loaded, to avoid a promise for each record. The partition waits while it loads. A failure never becomes a
   * `DeserializationError`. An error with `retriable: true` is retried indefinitely, and any other error rejects the
   * poll.
   */
  loadToDeserialize?(bytes: Uint8Array | null, topic: string, context: DeserializerContext): Promise<void> | undefined;
}

/** A serializer and a deserializer in one object. */
export interface Serde<Value> extends Serializer<Value>, Deserializer<Value> {}
