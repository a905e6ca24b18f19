/** Applies a filter to records, and counts the records that a page leaves out. */
import { deadLetters } from '@ottla/base';
import type { Consumer } from '@ottla/consumer';
import { HttpError } from '@ottla/http-guards';
import type { Context } from 'hono';
import type { HttpEnv } from '../context.ts';
import { countedBytesMax, countedOffsetsMax, httpRecordsMsMax } from '../limits.ts';
import { type DecodedRecord, decodeRecords, type Formats } from './decoding.ts';
import type { Scan } from './partition-scan.ts';
import { pollMs } from './read-records.ts';
import type { Filter } from './record-filter.ts';
import { bufferOf, bytesOf, type StoredRecord } from './record-shape.ts';

/** A record that could not be decoded and did not match the filter. Its decoded form might have matched. */
interface Undecoded {
  readonly partition: number;
  readonly offset: number;
  readonly problem: string;
}

export class Search {
  readonly undecoded: Undecoded[] = [];
  readonly #c: Context<HttpEnv>;
  readonly #matches: Filter | undefined;
  readonly #formats: Formats;

  constructor(c: Context<HttpEnv>, matches: Filter | undefined, formats: Formats) {
    this.#formats = formats;
    this.#c = c;
    this.#matches = matches;
  }

  /** Decodes a prefix of `records`, at least one. */
  decode(records: readonly StoredRecord[]): Promise<DecodedRecord[]> {
    return decodeRecords(this.#c, records, this.#formats);
  }

  /** The records that match, in their order. */
  async among(records: readonly StoredRecord[]): Promise<readonly StoredRecord[]> {
    const matches = this.#matches;
    if (matches === undefined) return records;
    refuseFormatted(records, this.#c.env.incoming.mount?.formattedTopics ?? []);
    const found: StoredRecord[] = [];
    for (let done = 0; done < records.length;) {
      for (const one of await this.decode(records.slice(done))) {
        const { record } = one;
        const problem = [one.decodedValue, one.decodedKey].find(
          (part) => part !== undefined && part.json === undefined,
        )?.problem;
        done += 1;
        if (matches(one)) found.push(record);
        else if (problem !== undefined)
          this.undecoded.push({ partition: record.partition, offset: record.offset, problem });
      }
    }
    return found;
  }

  /** The number of records between the positions and the goals that match, or undefined if there are too many to read. */
  async count(reader: Consumer, scans: readonly Omit<Scan, 'window'>[]): Promise<number | undefined> {
    const ranges = scans.map(({ topicPartition, position, goal }) => ({
      topicPartition,
      start: Math.min(position, goal),
      end: Math.max(position, goal),
    }));
    if (ranges.reduce((sum, { start, end }) => sum + end - start, 0) > countedOffsetsMax) return undefined;
    const { clock } = this.#c.var.node.platform;
    const deadlineMs = clock.monotonicMs() + httpRecordsMsMax;
    const ends = new Map(ranges.map(({ topicPartition, end }) => [topicPartition.partition, end]));
    let open = ranges.filter(({ start, end }) => start < end);
    reader.assign(open.map(({ topicPartition }) => topicPartition));
    for (const { topicPartition, start } of open) reader.seek(topicPartition, start);
    let [total, bytes] = [0, 0];
    while (open.length > 0) {
      if (bytes > countedBytesMax || clock.monotonicMs() > deadlineMs) return undefined;
      const records = (await reader.poll(pollMs)).filter(
        ({ partition, offset }) => offset < (ends.get(partition) ?? 0),
      );
      for (const record of records) bytes += bytesOf(record);
      total += (await this.among(records)).length;
      open = open.filter(({ topicPartition, end }) => (reader.positionNow(topicPartition) ?? -1) < end);
      reader.assign(open.map(({ topicPartition }) => topicPartition));
    }
    return total;
  }
}

/** The application formats only the records of a response. Whether a dead letter matches would still reveal its data. */
function refuseFormatted(records: readonly StoredRecord[], formattedTopics: readonly string[]): void {
  if (formattedTopics.length === 0) return;
  for (const { topic, headers } of records)
    for (const { key, value } of headers) {
      if (value === null || !deadLetters.topicHeaders.includes(key)) continue;
      const source = bufferOf(value).toString();
      if (formattedTopics.includes(source))
        throw new HttpError(
          403,
          `${topic} has dead letters of ${source}, so a search would reveal data that the application hides`,
        );
    }
}
