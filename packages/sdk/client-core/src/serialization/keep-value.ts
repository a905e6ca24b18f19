/** Keeps a key or a value while its serializer loads. Ottla's serializers know what they will read, so their copy also covers hidden state. */
import type { Logger } from '@ottla/base';
import { snapshotOf, warnOfUncopied } from '../snapshot.ts';

interface CopyingSerializer {
  /** Returns something that this serializer writes as it would write the value now. Otherwise it returns undefined, or throws. */
  copyToSerialize?(value: object, readLate: (original: object) => void): unknown;
}

/** Call the returned function once, and give its result to this serializer without an `await` between. */
export function keepValue<Value>(serializer: object, value: Value, logger: Logger): () => Value {
  if (typeof value !== 'object' || value === null) return () => value;
  const copy = copyBy(serializer, value, logger);
  return copy === undefined ? snapshotOf(value, logger) : () => copy as Value;
}

function copyBy(serializer: CopyingSerializer, value: object, logger: Logger): unknown {
  try {
    // A queue recognizes a forgotten `await` by this method.
    if (typeof (value as { then?: unknown }).then === 'function') return undefined;
    return serializer.copyToSerialize?.(value, (original) => warnOfUncopied(original, logger));
  } catch {
    // If the value is invalid, the serializer reports that after the load.
    return undefined;
  }
}
