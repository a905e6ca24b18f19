/** Lets serdes fetch their schemas before the synchronous tasks use them. */
import { serdeFor, withClientDefaults } from '@ottla/client-core';
import type { Codec } from '../encoding/codec.ts';
import type { RawRecord } from './follower.ts';
import { type InstanceParts, persistently } from './parts.ts';

export async function loadToEncode(parts: InstanceParts): Promise<void> {
  refuseForeignRegistry(parts, [...parts.plan.graph.encoders]);
  for (const { loadToEncode: load } of parts.plan.graph.encoders)
    if (load !== undefined) await persistently(parts, async () => load());
}

/** A function that returns a promise if any of the codecs of these topics loads schemas. */
export function decodingLoader(
  parts: InstanceParts,
  topics: readonly { readonly topic: string; readonly key: Codec; readonly value: Codec }[],
): (records: readonly RawRecord[]) => Promise<void> | undefined {
  const loading = topics.filter(({ key, value }) => (key.loadToDecode ?? value.loadToDecode) !== undefined);
  refuseForeignRegistry(
    parts,
    loading.flatMap(({ key, value }) => [key, value]),
  );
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

/** A topology is built before its client is known. So a serde without `registry` uses the local node, which must then be our cluster. */
function refuseForeignRegistry({ settings }: InstanceParts, codecs: readonly Codec[]): void {
  const { bootstrapServers } = withClientDefaults(settings.client);
  for (const { serde } of codecs) serdeFor(serde, bootstrapServers === undefined ? {} : { bootstrapServers });
}
