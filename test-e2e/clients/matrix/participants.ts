/** The clients in the matrix: their programs, their codecs and their partitioners. */
import { compiled } from '../../../packages/foundation/testing/test/support/compiled.ts';
import type { PackageRecord } from '../../support/dataset.ts';
import type { HeaderPair } from '../../support/digest.ts';
import { crc32Partition, murmur2Partition } from '../../support/partitioners.ts';
import { root } from '../../support/processes.ts';
import { type Found, findGoClients, findKcat, findPython } from '../../support/requirements.ts';
import type { Codec } from './driver.ts';

/** One client of the matrix. */
export interface Participant {
  readonly name: string;
  readonly command: readonly string[];
  /** `both`: the driver gets the addresses of both listeners, separated by a comma. */
  readonly listener: 'kafka' | 'grpc' | 'both';
  /** The codecs that it writes; empty for a client that only reads. */
  readonly writes: readonly Codec[];
  /** The codecs that it can read; empty for a client that only writes. */
  readonly reads: readonly Codec[];
  /** Whether it reads as a consumer group with several members. */
  readonly isGroup: boolean;
  readonly partition: (key: Buffer, partitions: number) => number;
  readonly headers: (record: PackageRecord) => readonly HeaderPair[];
}

/** All codecs. */
export const allCodecs: readonly Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

const sectionHeader = ({ section }: PackageRecord): HeaderPair[] => [['section', Buffer.from(section)]];
/** A header from a pattern is missing if the pattern has no match. */
const foundSection = (record: PackageRecord): HeaderPair[] =>
  record.value.includes('\nSection: ') ? sectionHeader(record) : [];
const sourceHeader = (): HeaderPair[] => [['source', Buffer.from('packages')]];
let driver: string | undefined;
const nodeDriver = (name: string): string[] => {
  driver ??= compiled(new URL('node-driver.ts', import.meta.url));
  return [process.execPath, driver, name];
};
const group = { isGroup: true } as const;

function participant(name: string, command: readonly string[], rest: Partial<Participant> = {}): Participant {
  const usual = {
    listener: 'kafka',
    writes: allCodecs,
    reads: allCodecs,
    isGroup: false,
    partition: murmur2Partition,
    headers: sectionHeader,
  } as const;
  return { name, command, ...usual, ...rest };
}

/** The clients that need only Node and npm. */
export function nodeParticipants(): Participant[] {
  return [
    participant('kafkajs', nodeDriver('kafkajs'), group),
    participant('platformatic', nodeDriver('platformatic'), group),
    participant('platformatic-consumer', nodeDriver('platformatic-consumer'), { ...group, writes: [] }),
    participant('ottla-sdk', nodeDriver('sdk'), { ...group, listener: 'grpc' }),
    // The protocol of a group does not depend on the codec.
    participant('mixed', nodeDriver('mixed'), { ...group, listener: 'both', writes: [], reads: ['none'] }),
  ];
}

/** The command line client, and the clients that do not run on Node. */
export async function otherParticipants(): Promise<Found<Participant[]>> {
  const [kcat, go, python] = [await findKcat(), await findGoClients(), await findPython()];
  if ('missing' in kcat) return kcat;
  if ('missing' in go) return go;
  if ('missing' in python) return python;
  const pythonDriver = (file: string): string[] => [python.found, `${root}test-e2e/clients/python/${file}`];
  const found = [
    participant('ottla-cli', nodeDriver('cli'), { listener: 'grpc', reads: [], headers: foundSection }),
    participant('kcat', nodeDriver('kcat'), { partition: crc32Partition, headers: sourceHeader }),
    ...['kafka-go', 'sarama'].map((name) => participant(name, [go.found, name])),
    participant('confluent-kafka', pythonDriver('confluent_driver.py'), { partition: crc32Partition }),
    participant('kafka-python', pythonDriver('kafka_python_driver.py')),
  ];
  return { found };
}
