/** `ottla consume --decode`: keys and values with a schema become JSON. Others stay as they are. */
import { messageOf, printableJson } from '@ottla/base';
import type { Deserializer } from '@ottla/consumer';
import { schemaHeaderNames } from '@ottla/schema-formats';
import { fromRegistry, type SchemaRegistry } from '@ottla/schemas';
import { type Bytes, type RecordFormat, recordJson } from '../output/format.ts';
import { notice } from '../output/print.ts';

export interface Decoding {
  readonly deserializers?: {
    readonly keyDeserializer: Deserializer<Bytes>;
    readonly valueDeserializer: Deserializer<Bytes>;
  };
  readonly format: RecordFormat;
}

/** A value that cannot be decoded is reported and printed as it is, and the exit code is 1. A key may be binary by chance. */
export function decoding(registry: SchemaRegistry, format: RecordFormat | 'json'): Decoding {
  const serde = fromRegistry<string>({ registry, jsonText: true });
  const decoded = new WeakSet<Uint8Array>();
  const problems = new WeakMap<Uint8Array, string>();
  const deserializer: Deserializer<Bytes> = {
    deserialize: (bytes) => bytes,
    loadToDeserialize: (bytes, topic, context) => serde.loadToDeserialize(bytes, topic, context),
    deserializeWith: (bytes, topic, context) => {
      const hasSchema =
        bytes?.[0] === 0 ||
        bytes?.[0] === 1 ||
        context.headers.some(({ key }) => key === schemaHeaderNames[context.part]);
      if (bytes === null || !hasSchema) return bytes;
      try {
        const json = Buffer.from(printableJson(serde.deserializeWith(bytes, topic, context) ?? ''));
        decoded.add(json);
        return json;
      } catch (thrown) {
        problems.set(bytes, messageOf(thrown));
        return bytes;
      }
    },
  };
  return {
    deserializers: { keyDeserializer: deserializer, valueDeserializer: deserializer },
    format: (record) => {
      const problem = record.value === null ? undefined : problems.get(record.value);
      if (problem !== undefined) {
        notice(
          `the value at offset ${record.offset} of ${record.topic}-${record.partition} is not decoded: ${problem}`,
        );
        process.exitCode = 1;
      }
      return format === 'json' ? Buffer.from(recordJson(record, (bytes) => decoded.has(bytes))) : format(record);
    },
  };
}
