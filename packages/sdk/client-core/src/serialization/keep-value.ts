/** Keeps a key or a value while a serializer loads. Ottla's serializers know what they will read, so their copy also covers hidden state. */
import type { Logger } from '@ottla/base';
import { snapshotOf } from '../snapshot.ts';
import type { CopyingSerializer, Destination } from './kept.ts';
import type { Serializer } from './serializer.ts';

/** Call the returned function once, and give its result to this serializer without an `await` between. */
export function keepValue<Value>(
  serializer: Serializer<never>,
  value: Value,
  to: Destination,
  logger: Logger,
): () => Value {
  if (typeof value !== 'object' || value === null) return () => value;
  const copy = (serializer as Partial<CopyingSerializer>).copyToSerialize?.(value, to, serializer);
  return copy === undefined ? snapshotOf(value, logger) : () => copy as Value;
}
