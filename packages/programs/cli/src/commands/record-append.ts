/** `ottla record append`: stores records of one key, all or none, if the key has the expected position. */
import { createReadStream } from 'node:fs';
import { counted } from '@ottla/base';
import { ConflictError, serdes } from '@ottla/keys';
import { type Command, InvalidArgumentError } from 'commander';
import { mustBeReadable } from '../files/input-file.ts';
import { delimiterBytes, documentsOf } from '../input/documents.ts';
import { pathOption } from '../input/home-path.ts';
import { nameAndRest } from '../input/pattern.ts';
import { textInput } from '../input/text-input.ts';
import { appendInputBytesMax, appendInputRecordsMax } from '../limits.ts';
import type { Bytes } from '../output/format.ts';
import { notice, noticeJson } from '../output/print.ts';
import { UsageError } from '../usage-error.ts';
import { printOutcome, repeated } from './client-options.ts';
import type { ProduceSchemaFlags } from './produce-schema.ts';
import { type KeyFlags, keyBytes, keyCommand, lifeIdHelp, withKeyedTopic } from './record-key.ts';

interface AppendFlags extends KeyFlags, ProduceSchemaFlags {
  readonly expected: number | 'none';
  readonly id?: string;
  readonly deduplicate?: string;
  readonly file?: string;
  readonly delimiter: string;
  readonly raw?: boolean;
  readonly header: readonly string[];
  readonly tombstone?: boolean;
}

export function addRecordAppendCommand(record: Command): void {
  keyCommand(record, 'append', 'atomically append records to a key, but only if the key is at the expected position')
    .argument('[values...]', 'one value per record (default: the lines of standard input)')
    .requiredOption(
      '--expected <position|none>',
      "the expected position of the key's last record, or none if the key must be new",
      expectedFrom,
    )
    .option('--life-id <id>', lifeIdHelp)
    .option(
      '--id <text>',
      'an idempotency key; a retry with the same --id and --expected succeeds without storing anything',
    )
    .option(
      '--deduplicate <duration>',
      'treat the same --id as a retry for this long, such as 24h, regardless of --expected',
    )
    .option('--file <path>', 'read this file instead of standard input', pathOption('--file'))
    .option('--delimiter <text>', 'the record separator in the input', '\\n')
    .option('--raw', 'keep the exact bytes of the input, including \\r before a newline and a byte-order mark')
    .option('--tombstone', 'store one record without a value')
    .option('--header <name=value>', 'add this header to all records; may be repeated', repeated, [])
    .option('--schema [file|subject]', 'read each value as JSON, and encode it with this schema, as in "ottla produce"')
    .option('--message <name>', 'the Protobuf message type to use from --schema (default: the first one)')
    .action(append);
}

/** An empty text is refused, because it comes from a variable that a script has not set. */
function expectedFrom(text: string): number | 'none' {
  const word = text.trim().toLowerCase();
  if (word === 'none' || word === 'null') return 'none';
  if (/^\d{1,15}$/.test(word)) return Number(word);
  throw new InvalidArgumentError(
    'it must be the position that ottla record last prints, or none if the key must be new',
  );
}

async function append(name: string, typedKey: string, typed: readonly string[], flags: AppendFlags): Promise<void> {
  if (flags.deduplicate !== undefined && flags.id === undefined) throw new UsageError('--deduplicate needs --id');
  const key = keyBytes(typedKey, flags);
  const headers = flags.header.map((text) => nameAndRest('--header', text));
  const records = (await valuesOf(name, typed, flags)).map((value) => ({ value, headers }));
  if (records.length === 0) throw new UsageError('the input has no record; nothing was stored');
  const { expected, lifeId, id, deduplicate, partition } = flags;
  const options = { expected: expected === 'none' ? null : expected, lifeId, id, deduplicate, partition };
  try {
    const result = await withKeyedTopic(name, flags, { serde: serdes.bytes }, (topic) =>
      topic.append(key, records, options),
    );
    const done = result.isRepeated
      ? 'an earlier attempt has stored this append'
      : `stored ${counted(records.length, 'record')}`;
    printOutcome(flags, `${done}, up to position ${result.position}`, result);
  } catch (error) {
    if (!(error instanceof ConflictError) || flags.json !== true) throw error;
    const { code, message, position, outcome } = error;
    noticeJson({ error: { code, message, position, ...(outcome === 'unknown' && { mayBeStored: true }) } });
    process.exitCode = 1;
  }
}

async function valuesOf(topic: string, typed: readonly string[], flags: AppendFlags): Promise<Bytes[]> {
  if ([typed.length > 0, flags.file !== undefined, flags.tombstone === true].filter(Boolean).length > 1)
    throw new UsageError('values, --file and --tombstone exclude each other; give one of them');
  if (flags.message !== undefined && flags.schema === undefined) throw new UsageError('--message needs --schema');
  if (flags.tombstone === true) return [null];
  const encode =
    flags.schema === undefined ? undefined : await (await import('./produce-schema.ts')).recordEncoder(topic, flags);
  const values: Uint8Array[] = typed.length > 0 ? typed.map((text) => Buffer.from(text)) : await readInput(flags);
  if (encode === undefined) return values;
  return values.flatMap((value) => encode({ topic, value }) ?? []).map(({ value }) => value);
}

/** Ctrl-C ends the process here, so a part of the input is never stored. */
async function readInput({ file, delimiter, raw = false }: AppendFlags): Promise<Uint8Array[]> {
  if (file !== undefined) await mustBeReadable(file);
  else if (process.stdin.isTTY) notice('type the records; Ctrl-D on an empty line ends');
  const input: AsyncIterable<Uint8Array> = file === undefined ? process.stdin : createReadStream(file);
  const values: Uint8Array[] = [];
  let bytes = 0;
  for await (const value of documentsOf(raw ? input : textInput(input), delimiterBytes(delimiter), { raw })) {
    values.push(value);
    bytes += value.length;
    if (bytes > appendInputBytesMax || values.length > appendInputRecordsMax)
      throw new UsageError(
        `an append has at most ${appendInputRecordsMax} records and ${appendInputBytesMax} bytes; nothing was stored. Split the input, or use ottla produce`,
      );
  }
  return values;
}
