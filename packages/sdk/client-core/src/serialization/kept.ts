/** How Ottla's own serializers read a value at its call, and write it after a load. */
import type { RecordPart, Serializer } from './serializer.ts';

export interface Destination {
  readonly topic: string;
  readonly part: RecordPart;
}

export interface CopyingSerializer {
  /**
   * Returns what this serializer accepts in place of the value, or undefined if it does not know what will be read. `used` is the
   * application's serializer. It may be a wrapper or a proxy, whose own methods expect the value itself.
   */
  copyToSerialize(value: object, to: Destination, used: Serializer<never>): Kept<unknown> | undefined;
}

/** What a serializer has read of a value. An invalid value stays invalid, even if it has changed by the end of the load. */
export class Kept<Result> {
  /** Throws what `read` has thrown. */
  readonly result: () => Result;

  constructor(read: () => Result) {
    try {
      const result = read();
      this.result = () => result;
    } catch (error) {
      this.result = () => {
        throw error;
      };
    }
  }
}

/** For a format that loads nothing. Its value may still have to wait for the schema of the key, or the other way round. */
export function immediateSerializer(write: Serializer<unknown>['serialize']): Serializer<unknown> & CopyingSerializer {
  const serialize: typeof write = (value, topic) =>
    value instanceof Kept ? (value.result() as Uint8Array | null) : write(value, topic);
  return {
    serialize,
    copyToSerialize(value, { topic }, used) {
      if (used.serialize !== serialize || used.serializeWith !== undefined) return undefined;
      return new Kept(() => write(value, topic));
    },
  };
}
