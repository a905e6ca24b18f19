/** One run of `ottla record resend`. It reads the letters twice: to check and count them, and then to write them. */
import { messageOf } from '@ottla/base';
import type { Producer } from '@ottla/producer';
import type { Bytes } from '../output/format.ts';
import type { Progress } from '../output/progress.ts';
import { destinationOf, isHollow, originalOf, type ReadLetter } from './letters.ts';
import type { ResentOffsets } from './resent-offsets.ts';

export interface ResendingOptions {
  readonly read: () => AsyncIterable<readonly ReadLetter[]>;
  readonly resent: ResentOffsets;
  /** Rejects if the topic does not exist, so that a wrong name creates none. */
  readonly partitionCountOf: (topic: string) => Promise<number>;
  readonly target: string | undefined;
  readonly again: boolean;
  readonly lettersMax: number;
}

export interface Tally {
  /** The number of letters for each destination. */
  readonly topics: Map<string, number>;
  alreadyResent: number;
  /** Letters without the bytes of their record. */
  omitted: number;
  /** Letters whose partition no longer exists, so that their key decides. */
  withoutPartition: number;
}

export type Producers = Readonly<Record<'none' | 'gzip', Producer<Bytes, Bytes>>>;

/**
 * A copy is compressed if it exceeds this size, because it probably fitted its topic only when compressed. Smaller copies stay
 * uncompressed, because gzip could make them grow beyond the limit.
 */
const plainCopyBytesMax = 1_048_576;

export class Resending {
  readonly planned: Tally = { topics: new Map(), alreadyResent: 0, omitted: 0, withoutPartition: 0 };
  /** The number of stored copies for each destination. */
  readonly written: Map<string, number> = new Map();
  readonly #options: ResendingOptions;
  readonly #partitionCounts = new Map<string, number>();
  /** The end of the checked letters in each partition. Later ones may be copies that have failed again. */
  readonly #endOffsets = new Map<number, number>();

  constructor(options: ResendingOptions) {
    this.#options = options;
  }

  /** Writes nothing. Throws if a letter cannot be resent. */
  async plan(): Promise<void> {
    const { read, resent, target, partitionCountOf, lettersMax } = this.#options;
    const { planned } = this;
    await resent.load();
    let count = 0;
    for await (const letters of read()) {
      for (const letter of letters) {
        this.#endOffsets.set(letter.partition, letter.offset + 1);
        const reason = this.#reasonToSkip(letter);
        if (reason !== undefined) {
          planned[reason] += 1;
          continue;
        }
        const { topic, partition = 0 } = destinationOf(letter, target);
        const partitionCount = this.#partitionCounts.get(topic) ?? (await partitionCountOf(topic));
        this.#partitionCounts.set(topic, partitionCount);
        if (partition >= partitionCount) planned.withoutPartition += 1;
        increment(planned.topics, topic);
        count += 1;
        if (count === lettersMax) return;
      }
    }
  }

  /** Writes the planned letters. After an abort or a failure, it still records those that were stored. */
  async write(producers: Producers, progress: Progress | undefined, signal: AbortSignal): Promise<void> {
    const { read, resent } = this.#options;
    // Another run may have ended while the question was open. The commit shows a missing permission before any copy exists.
    await resent.load();
    await resent.save();
    for await (const letters of read()) {
      if (signal.aborted) return;
      const checked = letters.filter(({ partition, offset }) => offset < (this.#endOffsets.get(partition) ?? 0));
      // Two producers that wrote at the same time would change the order of the copies.
      for (const run of runsOf(checked)) {
        const producer = producers[run.compression];
        const results = await Promise.allSettled(run.letters.map((letter) => this.#send(producer, letter, progress)));
        await resent.save();
        const failure = results.find((result) => result.status === 'rejected');
        if (failure !== undefined) throw failure.reason;
      }
    }
  }

  async #send(producer: Producer<Bytes, Bytes>, letter: ReadLetter, progress: Progress | undefined): Promise<void> {
    if (this.#reasonToSkip(letter) === undefined) {
      const { topic, partition } = destinationOf(letter, this.#options.target);
      const hasPartition = partition !== undefined && partition < (this.#partitionCounts.get(topic) ?? 0);
      await producer
        .send({ topic, ...originalOf(letter), ...(hasPartition && { partition }) })
        .catch((cause: unknown) => {
          const location = `offset ${letter.offset} of ${letter.topic}-${letter.partition}`;
          throw new Error(`the record at ${location} was not resent: ${messageOf(cause)}`, { cause });
        });
      increment(this.written, topic);
      progress?.add(1, bytesOf(letter));
    }
    this.#options.resent.add(letter.partition, [letter.fromOffset, letter.offset + 1]);
  }

  #reasonToSkip(letter: ReadLetter): 'omitted' | 'alreadyResent' | undefined {
    if (isHollow(letter)) return 'omitted';
    return !this.#options.again && this.#options.resent.has(letter.partition, letter.offset)
      ? 'alreadyResent'
      : undefined;
  }
}

/** Splits the letters where their compression changes, and keeps their order. */
function runsOf(letters: readonly ReadLetter[]): { compression: keyof Producers; letters: ReadLetter[] }[] {
  const runs: ReturnType<typeof runsOf> = [];
  for (const letter of letters) {
    const compression = bytesOf(letter) > plainCopyBytesMax ? 'gzip' : 'none';
    const last = runs.at(-1);
    if (last?.compression === compression) last.letters.push(letter);
    else runs.push({ compression, letters: [letter] });
  }
  return runs;
}

function bytesOf({ key, value }: ReadLetter): number {
  return (key?.length ?? 0) + (value?.length ?? 0);
}

function increment(counts: Map<string, number>, topic: string): void {
  counts.set(topic, (counts.get(topic) ?? 0) + 1);
}
