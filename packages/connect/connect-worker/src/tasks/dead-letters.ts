/** The dead letters of a sink task, on their way to their topic. */
import type { SinkRecord } from '@ottla/connect';
import type { Producer } from '@ottla/producer';
import type { BadRecords } from './bad-records.ts';
import type { Bytes, Encoded, Stage, StoredRecord } from './stages.ts';

type Rejected = Pick<StoredRecord, 'topic' | 'partition' | 'offset' | 'headers'> &
  Pick<SinkRecord, 'key' | 'value' | 'timestamp'>;

export class DeadLetters {
  readonly #bad: BadRecords;
  readonly #producer: Producer<Bytes, Bytes> | undefined;
  readonly #waiting: Encoded[] = [];
  #sent: Promise<unknown> = Promise.resolve();

  constructor(bad: BadRecords, producer: Producer<Bytes, Bytes> | undefined) {
    this.#bad = bad;
    this.#producer = producer;
  }

  get topic(): string | undefined {
    return this.#bad.topic;
  }

  add(stored: Rejected, stage: Stage, error: unknown): void {
    const headers = stored.headers.map(({ key, value }) => [key, value] as const);
    const letter = this.#bad.skip({ ...stored, headers }, stage, error);
    if (letter !== undefined) this.#waiting.push(letter);
  }

  /** Resolves when all letters so far are stored. After a failure it always rejects, so that no offset passes a lost letter. */
  async send(): Promise<void> {
    if (this.#waiting.length > 0)
      this.#sent = Promise.all([this.#sent, this.#producer?.sendMany(this.#waiting.splice(0))]).then(() => undefined);
    await this.#sent;
  }
}
