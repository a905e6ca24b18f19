import type { Consumer, TopicPartition } from '@ottla/consumer';
import { Option } from 'commander';
import { wholeNumber } from '../input/typed-values.ts';
import { UsageError } from '../usage-error.ts';
import type { RegistryFlags } from './registry-flags.ts';

/** The options of `ottla consume`. */
export interface ConsumeFlags extends RegistryFlags {
  readonly group?: string;
  readonly partition: readonly number[];
  readonly fromBeginning?: boolean;
  readonly offset?: number | 'earliest' | 'latest';
  readonly time?: string;
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
  readonly exitAtEnd?: boolean;
  readonly maxMessages?: number;
  readonly decode?: boolean;
  readonly format?: string;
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

/** `--isolation-level`. */
export function isolationLevelOption(): Option {
  return new Option(
    '--isolation-level <level>',
    'read_uncommitted also prints the records of open and aborted transactions',
  )
    .choices(['read_committed', 'read_uncommitted'])
    .default('read_committed');
}
