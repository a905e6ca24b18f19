import type { Consumer, TopicPartition } from '@ottla/consumer';
import { Option } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { recordFormat, recordJson } from '../output/format.ts';
import type { Decoding } from '../reading/decoding.ts';
import { UsageError } from '../usage-error.ts';
import { type RegistryFlags, registryOf } from './registry-flags.ts';

/** The options of the commands that print records. */
export interface DecodeFlags extends RegistryFlags {
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
  readonly format?: string;
  readonly decode?: boolean;
}

export interface ConsumeFlags extends DecodeFlags {
  readonly group?: string;
  readonly partition: readonly number[];
  readonly fromBeginning?: boolean;
  readonly offset?: number | 'earliest' | 'latest';
  readonly time?: string;
  readonly exitAtEnd?: boolean;
  readonly maxMessages?: number;
  readonly keySeparator?: string;
}

/** Parses `--partition`. */
export function collectPartitions(text: string, before: readonly number[]): readonly number[] {
  return [...before, ...text.split(',').map(wholeNumber(0))];
}

/** All partitions, unless some are wanted. */
export async function chosenPartitions(
  consumer: Pick<Consumer, 'partitionsFor'>,
  topic: string,
  wanted: readonly number[],
): Promise<readonly TopicPartition[]> {
  const all = await consumer.partitionsFor(topic);
  if (wanted.length === 0) return all;
  const missing = wanted.find((partition) => partition >= all.length);
  if (missing !== undefined) {
    throw new UsageError(`topic ${topic} has no partition ${missing}; it has the partitions 0 to ${all.length - 1}`);
  }
  return [...new Set(wanted)].map((partition) => ({ topic, partition }));
}

export function isolationLevelOption(): Option {
  return new Option(
    '--isolation-level <level>',
    'read_uncommitted also prints the records of open and aborted transactions',
  )
    .choices(['read_committed', 'read_uncommitted'])
    .default('read_committed');
}

/** Loads the decoders of schemas only for `--decode`. */
export async function decodingOf(flags: DecodeFlags, formatOf: () => string): Promise<Decoding> {
  const format = flags.json === true ? 'json' : recordFormat(formatOf());
  if (flags.decode === true) return (await import('../reading/decoding.ts')).decoding(await registryOf(flags), format);
  return { format: format === 'json' ? (record) => Buffer.from(recordJson(record)) : format };
}
