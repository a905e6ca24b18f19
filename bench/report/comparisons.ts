/** The rows of the summary page and the README: a name for users, and where the stored results have the figures. */
import type { Cell } from './section.ts';

export interface Comparison {
  readonly label: string;
  readonly scenario: string;
  readonly unit: string;
  readonly ottla: Cell;
  readonly peer: Cell;
  /** Absent if the peer was overloaded. */
  readonly ratio?: Cell;
}

/** One table of the summary page. */
export interface ComparisonGroup {
  readonly heading: string;
  readonly text: string;
  readonly peerName: string;
  readonly rows: readonly Comparison[];
}

const measure = (row: string): Cell => ({ row, column: 'median (min–max)' });

function rates(label: string, scenario: string, row: string): Comparison {
  return { label, scenario, unit: 'MB/s', ottla: { row, column: 'Ottla MB/s' }, peer: { row, column: 'Kafka MB/s' } };
}

function throughput(label: string, scenario: string, row: string): Comparison {
  return { ...rates(label, scenario, row), ratio: measure(row) };
}

const syncModes = {
  defaults: { ottla: 'Ottla, synced', peer: 'Kafka', ratio: 'defaults: only Ottla synced' },
  both: { ottla: 'Ottla, synced', peer: 'Kafka, synced', ratio: 'both synced' },
  neither: { ottla: 'Ottla, os', peer: 'Kafka', ratio: 'neither synced' },
} as const;

const writeLoads = [
  ['kcat produces, 1 partition', 'kafka-durability', 'kcat, 1 partition'],
  ['Java producer, 1 partition', 'kafka-durability', 'Java producer, 1 partition'],
  ['Java producer, 100 partitions', 'kafka-durability', 'Java producer, 100 partitions'],
  ['generator writes 1 MB batches, 1 partition', 'kafka-writes', '1 MB, 1 partition'],
  ['generator writes 16 KiB batches, 1 partition', 'kafka-writes', '16 KiB, 1 partition'],
  ['generator writes 16 KiB batches, 100 partitions', 'kafka-writes', '16 KiB, 100 partitions'],
] as const;

function writes(mode: keyof typeof syncModes): Comparison[] {
  const { ottla, peer, ratio } = syncModes[mode];
  return writeLoads.map(([label, scenario, row]) => ({
    label,
    scenario,
    unit: 'MB/s',
    ottla: { row, column: ottla },
    peer: { row, column: peer },
    ratio: measure(`${row}, ${ratio}`),
  }));
}

function longWrites(client: string, table: string, ottla: string, ratio: string): Comparison {
  return {
    label: `${client}, 100 partitions, runs of 5 s or more`,
    scenario: 'kafka-many-partitions',
    unit: 'MB/s',
    ottla: { table, row: ottla, column: 'MB/s' },
    peer: { table, row: 'Kafka', column: 'MB/s' },
    ratio: measure(ratio),
  };
}

function memory(label: string, row: string, ratio: string): Comparison {
  return {
    label,
    scenario: 'kafka',
    unit: 'MiB',
    ottla: { row, column: 'Ottla' },
    peer: { row, column: 'Kafka' },
    ratio: measure(ratio),
  };
}

function processorTime(row: string): Comparison {
  return {
    label: `processor time of writes, ${row}`,
    scenario: 'kafka-durability',
    unit: 's/GB',
    ottla: { table: 'CPU', row, column: 'Ottla, synced' },
    peer: { table: 'CPU', row, column: 'Kafka' },
    ratio: measure(`${row}, CPU for a GB, defaults`),
  };
}

function latency(column: string): Comparison {
  const table = 'Latency, produce to consume';
  return {
    label: `from producer to consumer, ${column}`,
    scenario: 'kafka-cluster-latency',
    unit: 'ms',
    ottla: { table, row: 'Ottla, 1000/s', column },
    peer: { table, row: 'Kafka, 1000/s', column },
    ratio: measure(`produce to consume at 1000/s, ${column}`),
  };
}

function jobs(label: string, row: string): Comparison {
  return {
    label,
    scenario: 'queues',
    unit: 'jobs/s',
    ottla: measure(`${row}, Ottla`),
    peer: measure(`${row}, Redis`),
    ratio: measure(`${row}, Ottla to BullMQ`),
  };
}

function conditionalAppends(label: string): Comparison {
  return {
    label,
    scenario: 'keys',
    unit: 'appends/s',
    ottla: measure(`conditional appends, ${label}`),
    peer: measure(`conditional appends of NATS, ${label}`),
    ratio: measure(`conditional / NATS, ${label}`),
  };
}

function copying(label: string, unit: string, row: string, peer: string): Comparison {
  return {
    label,
    scenario: 'mirror',
    unit,
    ottla: measure(`${row}, link`),
    peer: measure(`${row}, ${peer}`),
    ratio: measure(`${row}, link to ${peer}`),
  };
}

export const comparisonGroups: readonly ComparisonGroup[] = [
  {
    heading: 'Writing to one node',
    text:
      'Both servers have their default settings, so only Ottla syncs a record to disk before it acknowledges it. ' +
      'Two scenarios measure kcat with one partition. Their difference shows how far a ratio can vary beyond its range.',
    peerName: 'Kafka',
    rows: [
      ...writes('defaults'),
      throughput('kcat produces, 1 partition, second scenario', 'kafka', 'produce 1024 B, acks=all, Ottla synced'),
      longWrites('Java producer', 'Java producer', 'Ottla', 'Java producer, defaults'),
      throughput('Java producer, 16 partitions', 'kafka-loads', 'Java producer, 16 partitions'),
      throughput('Java producer with keys, 16 partitions', 'kafka-loads', 'Java producer, keys, 16 partitions'),
      throughput('kcat produces, 16 partitions', 'kafka-loads', 'kcat, 16 partitions'),
      throughput('kcat produces, 100 partitions', 'kafka-loads', 'kcat, 100 partitions'),
    ],
  },
  {
    heading: 'Writing when both sync',
    text: 'Kafka runs with `flush.messages=1`, so an acknowledged record survives a power loss on both servers.',
    peerName: 'Kafka',
    rows: writes('both'),
  },
  {
    heading: 'Writing when neither syncs',
    text: 'Ottla runs with [`flush.policy=os`](../operations/configure.md#durability). Short runs then measure the page cache, not the disk.',
    peerName: 'Kafka',
    rows: [
      ...writes('neither'),
      longWrites('Java producer', 'Java producer', 'Ottla, os', 'Java producer, neither synced'),
      longWrites('generator writes 16 KiB batches', 'Four writers', 'Ottla, os', 'cheap writers, neither synced'),
      throughput('kcat produces with TLS, 1 partition', 'kafka-tls', 'produce 1024 B, acks=1, flush.policy=os'),
    ],
  },
  {
    heading: 'Reading from one node',
    text: 'The records fit into the page cache. The rate of the generator is the sum of its four readers.',
    peerName: 'Kafka',
    rows: [
      throughput('kcat consumes, 1 partition', 'kafka', 'consume 1024 B'),
      throughput('kcat consumes with TLS, 1 partition', 'kafka-tls', 'consume 1024 B'),
      throughput('Java consumer, 1 partition', 'kafka-loads', 'Java consumer, 1 partition'),
      throughput('Java consumer, 100 partitions', 'kafka-loads', 'Java consumer, 100 partitions'),
      throughput('generator reads 1 MB batches, 1 partition', 'kafka-reads', 'batches of 1 MB, 1 partition'),
      throughput('generator reads 16 KiB batches, 1 partition', 'kafka-reads', 'batches of 16 KiB, 1 partition'),
      throughput('generator reads 16 KiB batches, 100 partitions', 'kafka-reads', 'batches of 16 KiB, 100 partitions'),
      throughput('generator reads records as they are written', 'kafka-reads', 'following a writer, Ottla synced'),
    ],
  },
  {
    heading: 'Memory, processor time and start',
    text: 'Lower is better. Memory is the resident size of one node; Kafka has its default heap of 1 GiB.',
    peerName: 'Kafka',
    rows: [
      memory('memory when idle', 'idle, before any load', 'resident memory, idle'),
      memory('memory under load', 'most, over the whole run', 'resident memory, most under load'),
      processorTime('kcat, 1 partition'),
      processorTime('Java producer, 100 partitions'),
      {
        label: 'from an empty directory to the first record',
        scenario: 'kafka-start',
        unit: 'ms',
        ottla: { column: 'Ottla' },
        peer: { column: 'Kafka, with its format step' },
        ratio: measure('empty directory to the first record'),
      },
    ],
  },
  {
    heading: 'Three nodes',
    text:
      'Partitions have three replicas. Times are taken at 1,000 records a second. Latency includes `linger.ms=5` of the producer, and failover is its longest wait for an acknowledgement. ' +
      'Throughput has no ratio: three brokers at full speed overload one machine, so it would say nothing about a real cluster.',
    peerName: 'Kafka',
    rows: [
      latency('p50'),
      latency('p99'),
      {
        label: 'failover after a leader is killed',
        scenario: 'kafka-cluster-stall',
        unit: 'ms',
        ottla: { column: 'Ottla' },
        peer: { column: 'Kafka' },
        ratio: measure('longest wait for an acknowledgement after the death of the leader'),
      },
      rates('kcat produces, 1 partition', 'kafka-cluster-loads', 'kcat, 1 partition'),
      rates('Java producer, 100 partitions', 'kafka-cluster-loads', 'Java producer, 100 partitions'),
    ],
  },
  {
    heading: 'Jobs',
    text: 'Jobs have 200 bytes. Ottla syncs them, and Redis with its defaults does not. [All figures](tables.md#queues) include a Redis that syncs.',
    peerName: 'BullMQ',
    rows: [
      jobs('adding 1,000 jobs at a time', 'bulk adds'),
      jobs('adding one job at a time', 'single adds'),
      jobs('processing with an empty handler', 'processed jobs'),
    ],
  },
  {
    heading: 'Conditional appends',
    text:
      "64 writers append 100 bytes at a time. Ottla's topic has 10 million keys, and the stream of NATS JetStream starts empty. " +
      'Ottla is called through its SDK, and NATS through a minimal client on one connection. ' +
      "Both sync before they acknowledge, but Ottla's writers share syncs, so expect a lower ratio with fewer writers. " +
      'By default, NATS does not wait for a sync. [All figures](tables.md#keys) include histories and the cost of the index.',
    peerName: 'NATS',
    rows: [conditionalAppends('a key for each writer'), conditionalAppends('a new key each time')],
  },
  {
    heading: 'Copying from Kafka',
    text: 'Both copy a backlog into an Ottla node. The costs of the link are those of the whole node; those of MirrorMaker 2 are only those of its JVM.',
    peerName: 'MirrorMaker',
    rows: [
      copying('copying a backlog', 'MB/s', '1 KiB, rate', 'MirrorMaker'),
      copying('processor time of the copy', 's/GB', '1 KiB, processor time', 'MirrorMaker alone'),
      copying('memory during the copy', 'MB', '1 KiB, memory', 'MirrorMaker alone'),
    ],
  },
];

/** The rows of the README, beside the worst load. Each is the first row with its label, which has the default settings. */
export const headlineLabels: readonly string[] = [
  'memory under load',
  'failover after a leader is killed',
  'kcat produces, 1 partition',
  'kcat produces, 1 partition, second scenario',
  'kcat consumes, 1 partition',
  'Java producer, 100 partitions',
];
