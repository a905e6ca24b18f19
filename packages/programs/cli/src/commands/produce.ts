/**
 * `ottla produce`: sends lines or documents from standard input, shows the progress, and reports the number of stored
 * records.
 */

import { createReadStream } from 'node:fs';
import { counted, messageOf } from '@ottla/base';
import { type CompressionType, Producer } from '@ottla/producer';
import { type Command, Option } from 'commander';
import { inputError, mustBeReadable } from '../files/input-file.ts';
import { delimiterBytes, documentsOf } from '../input/documents.ts';
import { pathOption } from '../input/home-path.ts';
import { type Extract, extractor, nameAndRest } from '../input/pattern.ts';
import { textInput } from '../input/text-input.ts';
import { duration, size, wholeNumber, word } from '../input/typed-values.ts';
import { notice, printJson } from '../output/print.ts';
import { type Progress, startProgress } from '../output/progress.ts';
import { Fault } from '../output/trouble.ts';
import { UsageError } from '../usage-error.ts';
import { clientOptionsOf, repeated, requireRunningCluster } from './client-options.ts';
import { CreatedTopic } from './created-topic.ts';
import type { PlainRecord, ProduceSchemaFlags } from './produce-schema.ts';
import { registryCommand } from './registry-flags.ts';

interface ProduceFlags extends ProduceSchemaFlags {
  readonly file?: string;
  readonly delimiter: string;
  readonly key?: string;
  readonly keyPattern?: string;
  readonly header: readonly string[];
  readonly headerPattern: readonly string[];
  readonly partition?: number;
  readonly acks: string;
  readonly compressionType: CompressionType;
  readonly batchSize: number;
  readonly lingerMs: number;
  readonly maxRequestSize: number;
  readonly quiet?: boolean;
  readonly raw?: boolean;
}

/** Milliseconds between two checks for partitions that cannot be written. */
const checkMs = 250;

/** The most concurrent calls of `settleMany`. At this limit, reading the input pauses. */
const callsMax = 16;
/** Records of one call. The others follow in the next call. */
const recordsPerCall = 2000;

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;

export function addProduceCommand(program: Command): void {
  registryCommand(program, 'produce <topic>')
    .description('send lines or documents from standard input to a topic')
    .option('--file <path>', 'read this file instead of standard input', pathOption('--file'))
    .option(
      '--delimiter <text>',
      'the record separator; by default, an empty line is an empty record; use \\n\\n to split documents at empty lines',
      '\\n',
    )
    .option('--key <text>', 'use this key for all records')
    .option(
      '--key-pattern <regex>',
      "extract each record's key with this regex, using its first capture group or else the whole match; the value is still the whole record",
    )
    .option('--header <name=value>', 'add this header to all records; may be repeated', repeated, [])
    .option(
      '--header-pattern <name=regex>',
      'add a header whose value this regex extracts from the record; may be repeated',
      repeated,
      [],
    )
    .option(
      '--schema [file|subject]',
      'read each record as JSON, and encode it with this schema; a file is registered first, and subject:3 selects a version (default: the subject TOPIC-value)',
    )
    .option('--key-schema [file|subject]', 'like --schema, but for keys (default: the subject TOPIC-key)')
    .option('--message <name>', 'the Protobuf message type to use from --schema (default: the first one)')
    .option('--partition <number>', 'send everything to this partition', wholeNumber(0))
    .addOption(
      new Option('--acks <when>', 'how many replicas must have a record before it is acknowledged')
        .choices(['all', '1', '0'])
        .argParser(word(['all', '1', '0']))
        .default('all'),
    )
    .addOption(
      new Option('--compression-type <codec>', 'how batches are compressed')
        .choices(codecs)
        .argParser(word(codecs))
        .default('none'),
    )
    .option('--batch-size <bytes>', 'the batch size in bytes', size(1), 1_040_000)
    .option('--linger-ms <ms>', 'how long a batch waits for more records', duration(0, 1), 5)
    .option('--max-request-size <bytes>', 'the maximum size of a record', size(1), 1_048_576)
    .option('--raw', 'keep the exact bytes of the input, including \\r before a newline and a byte-order mark')
    .option('--quiet', 'do not show progress')
    .action(produce);
}

async function produce(topic: string, flags: ProduceFlags): Promise<void> {
  const withoutKey = { count: 0 };
  const toRecord = recordMaker(topic, flags, withoutKey);
  if (flags.message !== undefined && flags.schema === undefined) throw new UsageError('--message needs --schema');
  if (flags.file !== undefined) await mustBeReadable(flags.file);
  await requireRunningCluster(flags);
  const delimiter = delimiterBytes(flags.delimiter);
  const hasSchema = (flags.schema ?? flags.keySchema) !== undefined;
  const encode = hasSchema ? await (await import('./produce-schema.ts')).recordEncoder(topic, flags) : undefined;
  const created = new CreatedTopic(flags);
  const producer = new Producer<string | Uint8Array, Uint8Array>({
    ...clientOptionsOf(flags),
    logger: created.logger,
    acks: flags.acks === 'all' ? 'all' : flags.acks === '1' ? 1 : 0,
    enableIdempotence: flags.acks === 'all',
    compressionType: flags.compressionType,
    batchSize: flags.batchSize,
    lingerMs: flags.lingerMs,
    maxRequestSize: flags.maxRequestSize,
  });
  const quiet = flags.quiet === true || flags.json === true;
  const progress = quiet ? undefined : startProgress(topic);
  const sending = new Sending(producer, progress);
  const started = performance.now();
  const fault = new Fault(notice, 'written');
  const checking = setInterval(() => fault.check(producer.unreachable()), checkMs);
  try {
    const raw = flags.raw === true;
    const input = raw ? inputOf(flags) : textInput(inputOf(flags));
    if (!quiet) explainHowToEnd(flags);
    for await (const document of documentsOf(input, delimiter, { raw })) {
      await sending.add(toRecord(document), encode);
      if (sending.hasFailed) break;
    }
  } finally {
    await sending.finish();
    await producer.close();
    clearInterval(checking);
    progress?.finish();
  }
  const topicCreated = await created.wasMissing();
  if (flags.json === true) {
    const seconds = Math.round(performance.now() - started) / 1000;
    const { stored: records, storedBytes: bytes } = sending;
    printJson({ topic, topicCreated, records, bytes, seconds, withoutKeyMatch: withoutKey.count });
  } else if (withoutKey.count > 0) {
    notice(`${counted(withoutKey.count, 'record')} had no match of --key-pattern, and so no key`);
  }
  sending.throwFailure();
}

/** Groups the records of one turn of the event loop into calls, and limits the number of calls in flight. */
class Sending {
  readonly #producer: Producer<string | Uint8Array, Uint8Array>;
  readonly #progress: Progress | undefined;
  readonly #calls = new Set<Promise<void>>();
  #unsent: PlainRecord[] = [];
  #isSendScheduled = false;
  #failure: unknown;
  stored = 0;
  storedBytes = 0;

  constructor(producer: Producer<string | Uint8Array, Uint8Array>, progress: Progress | undefined) {
    this.#producer = producer;
    this.#progress = progress;
  }

  get hasFailed(): boolean {
    return this.#failure !== undefined;
  }

  /** An error of `encode` is a failure like any other: the records before it are sent and counted. */
  async add(record: PlainRecord, encode?: (record: PlainRecord) => PlainRecord | undefined): Promise<void> {
    try {
      const encoded = encode === undefined ? record : encode(record);
      if (encoded !== undefined) this.#unsent.push(encoded);
    } catch (error) {
      this.#failure ??= error;
    }
    if (this.#unsent.length >= recordsPerCall) this.#send();
    else if (!this.#isSendScheduled) {
      this.#isSendScheduled = true;
      setImmediate(() => {
        this.#isSendScheduled = false;
        this.#send();
      });
    }
    while (this.#calls.size >= callsMax) await Promise.race(this.#calls);
  }

  /** Sends the remaining records and waits for all calls. Then `throwFailure` reports an error with the final count. */
  async finish(): Promise<void> {
    this.#send();
    await Promise.all(this.#calls);
  }

  throwFailure(): void {
    if (this.#failure === undefined) return;
    // A record whose response was lost may be stored too, so only the acknowledged ones are certain.
    const progress =
      this.stored === 0
        ? 'no record was acknowledged'
        : `at least ${counted(this.stored, 'record')} ${this.stored === 1 ? 'was' : 'were'} stored`;
    throw new Error(`${messageOf(this.#failure)} (${progress})`, { cause: this.#failure });
  }

  #send(): void {
    const records = this.#unsent;
    if (records.length === 0) return;
    this.#unsent = [];
    const bytes = records.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
    const call = this.#producer.settleMany(records).then(
      ({ stored, error }) => {
        const count = stored.reduce((sum, { recordCount }) => sum + recordCount, 0);
        // It is unknown which records of a call failed, so their bytes are estimated by their share.
        const storedBytes = Math.round((bytes * count) / records.length);
        this.stored += count;
        this.storedBytes += storedBytes;
        this.#progress?.add(count, storedBytes);
        this.#failure ??= error;
      },
      (error: unknown) => {
        this.#failure ??= error;
      },
    );
    this.#calls.add(call);
    void call.then(() => this.#calls.delete(call));
  }
}

function recordMaker(
  topic: string,
  flags: ProduceFlags,
  withoutKey: { count: number },
): (document: Uint8Array) => PlainRecord {
  if (flags.key !== undefined && flags.keyPattern !== undefined) {
    throw new UsageError('--key and --key-pattern exclude each other; give one of them');
  }
  const keyOf = flags.keyPattern === undefined ? undefined : extractor('--key-pattern', flags.keyPattern);
  const fixed = flags.header.map((text) => nameAndRest('--header', text));
  const taken = flags.headerPattern.map((text): readonly [string, Extract] => {
    const [name, pattern] = nameAndRest('--header-pattern', text);
    return [name, extractor('--header-pattern', pattern)];
  });
  return (document) => {
    const headers: (readonly [string, string | Uint8Array | null])[] = [...fixed];
    for (const [name, extract] of taken) {
      const value = extract(document);
      if (value !== undefined) headers.push([name, value]);
    }
    const key = flags.key ?? keyOf?.(document);
    if (keyOf !== undefined && key === undefined) withoutKey.count += 1;
    return {
      topic,
      value: document,
      ...(key === undefined ? {} : { key }),
      ...(headers.length === 0 ? {} : { headers }),
      ...(flags.partition === undefined ? {} : { partition: flags.partition }),
    };
  };
}

/** Explains on a terminal how to end the input, because nothing else is printed until then. */
function explainHowToEnd({ file, delimiter }: ProduceFlags): void {
  if (file !== undefined || !process.stdin.isTTY) return;
  const unit = delimiter === '\\n' ? 'one record a line' : `records with ${delimiter} between them`;
  notice(`type ${unit}; Ctrl-D on an empty line ends`);
}

/** The input. Ctrl-C ends it, and the records that were read are still sent and counted. */
async function* inputOf(flags: ProduceFlags): AsyncGenerator<Uint8Array, void, void> {
  const input = flags.file === undefined ? process.stdin : createReadStream(flags.file, { highWaterMark: 1024 * 1024 });
  const stopped = new AbortController();
  const stop = (): void => {
    stopped.abort();
    input.destroy();
  };
  process.once('SIGINT', stop);
  try {
    for await (const chunk of input as AsyncIterable<Buffer>) yield chunk;
  } catch (error) {
    if (!stopped.signal.aborted) throw inputError(flags.file, error);
  } finally {
    process.off('SIGINT', stop);
  }
}
