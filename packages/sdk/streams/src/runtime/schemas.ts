/** Lets serdes fetch their schemas before the synchronous tasks use them. */
import { messageOf } from '@ottla/base';
import { serdeFor, withClientDefaults } from '@ottla/client-core';
import type { Codec } from '../encoding/codec.ts';
import type { RawRecord } from './follower.ts';
import { type InstanceParts, persistently } from './parts.ts';

export async function loadToEncode(parts: InstanceParts): Promise<void> {
  const { encoders, comparedKeys } = parts.plan.graph;
  refuseForeignRegistry(parts, [...encoders, ...comparedKeys]);
  for (const { loadToEncode: load } of encoders) if (load !== undefined) await persistently(parts, async () => load());
  for (const codec of comparedKeys) await loadToCompare(parts, codec);
}

/** The application only reads this topic, so it must not register a schema for it, and may lack the right to look one up. */
async function loadToCompare(parts: InstanceParts, codec: Codec): Promise<void> {
  try {
    await persistently(parts, async () => codec.loadToEncode?.({ readOnly: true }));
  } catch (thrown) {
    if (parts.isClosing()) throw thrown;
    parts.plan.graph.comparedKeys.delete(codec);
    parts.platform.logger.warn('streams.join.keys', {
      reason: `a join cannot check that both sides give equal keys the same bytes: ${messageOf(thrown)}`,
      remedy:
        'make sure that both topics are written with one key schema, or give both sides a plain key with selectKey',
    });
  }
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
