/** Lets serdes fetch their schemas before the synchronous tasks use them. */
import type { Codec } from '../encoding/codec.ts';
import type { RawRecord } from './follower.ts';
import { type InstanceParts, persistently } from './parts.ts';

export async function loadToEncode(parts: InstanceParts): Promise<void> {
  for (const { loadToEncode: load } of parts.plan.graph.encoders)
    if (load !== undefined) await persistently(parts, async () => load());
}

/** A function that returns a promise if any of the codecs of these topics loads schemas. */
export function decodingLoader(
  parts: InstanceParts,
  topics: readonly { readonly topic: string; readonly key: Codec; readonly value: Codec }[],
): (records: readonly RawRecord[]) => Promise<void> | undefined {
  const loading = topics.filter(({ key, value }) => (key.loadToDecode ?? value.loadToDecode) !== undefined);
  const byTopic = new Map(loading.map((codecs) => [codecs.topic, codecs]));
  if (byTopic.size === 0) return () => undefined;
  return (records) =>
    persistently(parts, async () => {
      for (const { topic, key, value, headers } of records) {
        const codecs = byTopic.get(topic);
        const forKey = codecs?.key.loadToDecode?.(key, headers);
        if (forKey !== undefined) await forKey;
        const forValue = codecs?.value.loadToDecode?.(value, headers);
        if (forValue !== undefined) await forValue;
      }
    });
}
