/** The rows of the summary page and the README: a name for users, and where the stored results have the figures. */
import type { Cell } from './section.ts';

export interface Comparison {
  readonly label: string;
  readonly scenario: string;
  readonly unit: string;
  readonly ottla: Cell;
  readonly peer: Cell;
  readonly ratio: Cell;
}

/** One table of the summary page. */
export interface ComparisonGroup {
  readonly heading: string;
  readonly text: string;
  readonly peerName: string;
  readonly rows: readonly Comparison[];
}

const measure = (row: string): Cell => ({ row, column: 'median (min–max)' });

/** A table with the columns "Ottla `column`" and "Kafka `column`". */
function sideBySide(row: string, column: string): Pick<Comparison, 'ottla' | 'peer'> {
  return { ottla: { row, column: `Ottla ${column}` }, peer: { row, column: `Kafka ${column}` } };
}

function throughput(label: string, scenario: string, row: string): Comparison {
  return { label, scenario, unit: 'MB/s', ...sideBySide(row, 'MB/s'), ratio: measure(row) };
}

const smallBatches = (label: string, row: string): Comparison => throughput(label, 'kafka-many-partitions', row);
const deployed = (row: string): Comparison => throughput(`${row}, neither syncs`, 'kafka-deployed', row);
const kcatWrites = 'produce 1024 B, acks=all, Ottla synced';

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

function during(row: string): Comparison {
  return {
    label: row,
    scenario: 'kafka-isolation',
    unit: 'ms',
    ottla: { table: 'Small synced writes to Ottla', row, column: 'p99, ms' },
    peer: { table: 'Small synced writes to Kafka', row, column: 'p99, ms' },
    ratio: measure(`p99 of small synced writes, ${row}`),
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

function jobs(label: string, row: string, redis: '' | 'synced ' = '', unit = 'jobs/s'): Comparison {
  return {
    label: redis === '' ? label : `${label}, both sync`,
    scenario: 'queues',
    unit,
    ottla: measure(`${row}, Ottla`),
    peer: measure(`${row}, ${redis}Redis`),
    ratio: measure(`${row}, Ottla to ${redis}BullMQ`),
  };
}

function steps(peer: string): Comparison[] {
  const rows = [
    { label: 'runs of five steps, 100 at a time', row: 'runs of five steps', unit: 'runs/s' },
    { label: 'time of one step', row: 'one step', unit: 'ms' },
    { label: 'time of a run with 1,000 children', row: '1,000 children', unit: 'ms' },
  ];
  return rows.map(({ label, row, unit }) => ({
    label: `${label}, beside ${peer}`,
    scenario: 'steps',
    unit,
    ottla: measure(`${row}, Ottla`),
    peer: measure(`${row}, ${peer}`),
    ratio: measure(`${row}, Ottla to ${peer}`),
  }));
}

function smallApplication(label: string, row: string, unit: string): Comparison {
  return {
    label,
    scenario: 'small-application',
    unit,
    ottla: measure(`${row}, Ottla`),
    peer: measure(`${row}, BullMQ`),
    ratio: measure(`${row}, Ottla to BullMQ`),
  };
}

function embedded(label: string, row: string, unit: string): Comparison {
  return { ...smallApplication(label, row, unit), scenario: 'embedded' };
}

function liveTraffic(load: string): Comparison[] {
  return ['eachBatch', 'runInBatches'].map((call) => ({
    label: `\`${call}\`, ${load}`,
    scenario: 'live',
    unit: 'ms',
    ottla: { table: `Delay at ${load}`, row: `Ottla, ${call}`, column: 'p99, ms' },
    peer: measure(`${load}: p99 of the better peer`),
    ratio: measure(`${load}: p99 of ${call}`),
  }));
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

function streaming(label: string, unit: string): Comparison {
  return {
    label,
    scenario: 'streams',
    unit,
    ottla: measure(`${label}, Ottla`),
    peer: measure(`${label}, Kafka Streams`),
    ratio: measure(`${label}, Ottla to Kafka Streams`),
  };
}

function copying(label: string, unit: string, row: string, peer: string): Comparison {
  return {
    label,
    scenario: 'mirror',
    unit,
    ottla: measure(`${row}, mirror`),
    peer: measure(`${row}, ${peer}`),
    ratio: measure(`${row}, mirror to ${peer}`),
  };
}

function capture(row: string, unit: string): Comparison {
  return {
    label: `change capture: ${row}`,
    scenario: 'connect',
    unit,
    ottla: measure(`${row}, Ottla`),
    peer: measure(`${row}, Debezium`),
    ratio: measure(`${row}, Ottla to Debezium`),
  };
}

function production(label: string, unit: string, cell: Omit<Cell, 'column'>, ratio: string): Comparison {
  return {
    label: `production cluster: ${label}`,
    scenario: 'kafka-production',
    unit,
    ottla: { ...cell, column: 'Ottla' },
    peer: { ...cell, column: 'Kafka' },
    ratio: measure(ratio),
  };
}

function manyServices(load: string): Comparison {
  const cell = { table: `Many small services, ${load}`, row: 'CPU, % of a core' };
  return {
    label: `many small services: CPU, ${load}`,
    scenario: 'kafka-many-services',
    unit: '% of a core',
    ottla: { ...cell, column: 'Ottla' },
    peer: { ...cell, column: 'Kafka' },
    ratio: measure(`CPU, ${load}`),
  };
}

const productionRows: readonly Comparison[] = [
  production(
    'CPU per record',
    'µs',
    { table: 'At the same rate', row: 'CPU for a record, µs' },
    'CPU for a record at the same rate',
  ),
  production(
    'highest sustained rate',
    'records/s',
    { table: 'At the highest rate', row: 'records/s' },
    'highest sustained rate',
  ),
  production(
    'p99 from send to consumer',
    'ms',
    { table: 'At the same rate', row: 'p99, ms' },
    'p99 from send to consumer at the same rate',
  ),
];

export const comparisonGroups: readonly ComparisonGroup[] = [
  {
    heading: 'A production cluster',
    text:
      "Three nodes have TLS on every port, SCRAM and ACLs. Kafka's Java producer sends JSON events with zstd and idempotence to 12 partitions with three replicas, " +
      'and a group of two consumers reads them. Only Ottla syncs. CPU is that of all three brokers; it and the p99 are taken at 20,000 records a second. ' +
      'At the highest rate, the brokers and the clients compete for the same cores.',
    peerName: 'Kafka',
    rows: productionRows,
  },
  {
    heading: 'Many small services',
    text: 'Three nodes serve 40 producers of single records and 80 consumer groups. CPU is that of all three nodes, and only Ottla syncs. Lower is better. On two cores, Java is still compiling Kafka after the warm-up. That work is not counted, but Kafka may get cheaper later.',
    peerName: 'Kafka',
    rows: ['idle', '100 records/s'].map(manyServices),
  },
  {
    heading: 'Writing to one node',
    text:
      'With the default settings, only Ottla syncs a record to disk before it acknowledges it. The last four rows change that, ' +
      "with Kafka's `flush.messages=1` or Ottla's [`flush.policy=os`](../operations/durability.md).",
    peerName: 'Kafka',
    rows: [
      throughput('kcat produces, 1 partition', 'kafka', kcatWrites),
      smallBatches('Java producer, 1 partition', 'Java producer, 1 partition, defaults'),
      smallBatches('Java producer, 100 partitions', 'Java producer, defaults'),
      smallBatches('generator writes 16 KiB batches, 100 partitions', 'cheap writers, defaults'),
      smallBatches('Java producer, 100 partitions, both sync', 'Java producer, both synced'),
      smallBatches('generator writes 16 KiB batches, 100 partitions, neither syncs', 'cheap writers, neither synced'),
      smallBatches(
        'generator writes a burst of 300 MB, 100 partitions, neither syncs',
        'burst of 300 MB, neither synced',
      ),
      smallBatches(
        'new Java producer writes 200,000 records, 100 partitions, neither syncs',
        'new Java producer, neither synced',
      ),
    ],
  },
  {
    heading: 'Writing with compression and TLS',
    text:
      "The generator repeats a batch that Kafka's Java producer has made from JSON events. Neither server syncs, and MB are those of the compressed batches. " +
      'By default, both servers decompress and check each batch. In the relaxed rows, Ottla skips that because the topic has `batch.validation=relaxed`, while Kafka still does it.',
    peerName: 'Kafka',
    rows: [
      'uncompressed',
      'lz4',
      'snappy',
      'zstd',
      'gzip',
      'zstd, batch.size 2,000',
      'zstd, batch.size 256 KiB',
      'uncompressed over TLS',
      'zstd over TLS',
      'zstd, relaxed',
      'zstd over TLS, relaxed',
    ].map(deployed),
  },
  {
    heading: 'Small writes during other work',
    text: 'One client awaits writes of 200 bytes, which both servers sync. The figure is their p99 while another client causes this work. Lower is better.',
    peerName: 'Kafka',
    rows: [
      'creation of 1,000 partitions',
      'first writes to 1,000 partitions',
      'deletion of 1,000 partitions',
      'compaction',
      'reads of a backlog',
      'rebalances of 900 partitions',
    ].map(during),
  },
  {
    heading: 'Reading from one node',
    text:
      'The records fit into the page cache. The rate of the generator is the sum of its four readers. ' +
      'On a host with BBR, Ottla [uses Reno on loopback](../reference/platforms.md#congestion-control), and Kafka keeps BBR.',
    peerName: 'Kafka',
    rows: [
      throughput('kcat consumes, 1 partition', 'kafka', 'consume 1024 B'),
      throughput('generator reads 256 KiB batches, 1 partition', 'kafka-reads', 'batches of 256 KiB, 1 partition'),
      throughput('generator reads 16 KiB batches, 100 partitions', 'kafka-reads', 'batches of 16 KiB, 100 partitions'),
      throughput('generator reads records as they are written', 'kafka-reads', 'following a writer, Ottla synced'),
    ],
  },
  {
    heading: 'Memory, processor time and start',
    text: 'Lower is better. Memory is the resident size of one node, and its load is that of kcat; Kafka has its default heap of 1 GiB.',
    peerName: 'Kafka',
    rows: [
      memory('memory when idle', 'idle, before any load', 'resident memory, idle'),
      memory('memory under load', 'most, over the whole run', 'resident memory, most under load'),
      {
        label: "processor time of kcat's writes",
        scenario: 'kafka',
        unit: 's/GB',
        ...sideBySide(kcatWrites, 'CPU s/GB'),
        ratio: measure(`${kcatWrites}: CPU s/GB`),
      },
      {
        label: 'processor time for 16 KiB of the Java producer, 100 partitions',
        scenario: 'kafka-many-partitions',
        unit: 'µs',
        ...sideBySide('Java producer, defaults', 'CPU µs'),
        ratio: measure('Java producer, defaults: CPU for a GB'),
      },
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
    text: 'Partitions have three replicas. Times are taken at 1,000 records a second. Latency includes `linger.ms=5` of the producer, and failover is its longest wait for an acknowledgement.',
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
    ],
  },
  {
    heading: 'Jobs',
    text: 'Jobs have 200 bytes. Ottla syncs them, and Redis with its defaults does not. Where both sync, Redis has `appendfsync always`.',
    peerName: 'BullMQ',
    rows: [
      jobs('adding 1,000 jobs at a time', 'bulk adds'),
      jobs('adding one job at a time', 'single adds'),
      jobs('processing with an empty handler', 'processed jobs'),
      jobs('adding one job at a time', 'single adds', 'synced '),
      jobs('processing with an empty handler', 'processed jobs', 'synced '),
      jobs('adding on 50 connections', '50 adders with a connection each', 'synced '),
      jobs('time from an add to the handler', 'time from add to handler', 'synced ', 'ms'),
    ],
  },
  {
    heading: 'Jobs with steps',
    text: 'In BullMQ, each step is a job in a flow. Steps and children do no work, and return 100 bytes. Both servers sync each write. For times, lower is better.',
    peerName: 'BullMQ',
    rows: steps('BullMQ'),
  },
  {
    heading: 'Workflows beside DBOS',
    text: 'The same runs as workflows of DBOS, in the process that starts them. PostgreSQL syncs each commit.',
    peerName: 'DBOS',
    rows: steps('DBOS'),
  },
  {
    heading: 'A small application',
    text:
      'An application has 30 queues, with a worker for each, and makes a call every 25 ms. Both servers sync each write. ' +
      'The costs are those of the servers, after 45 s without a call. Three nodes are compared with the same single Redis. Lower is better.',
    peerName: 'BullMQ',
    rows: [
      smallApplication('idle node: wake-ups', 'idle wake-ups, one node', 'a second'),
      smallApplication('idle node: CPU', 'idle CPU, one node', '% of a core'),
      smallApplication('idle node: memory', 'idle memory, one node', 'MiB'),
      smallApplication('idle node with 300 queues: wake-ups', 'idle wake-ups, 300 queues', 'a second'),
      smallApplication('idle node with 300 queues: CPU', 'idle CPU, 300 queues', '% of a core'),
      smallApplication('three idle nodes: wake-ups', 'idle wake-ups, three nodes', 'a second'),
      smallApplication('three idle nodes: CPU', 'idle CPU, three nodes', '% of a core'),
      smallApplication('`counts()` of all 30 queues', 'counts of all queues', 'ms'),
      smallApplication('from `add` to the handler, with jobs 25 ms apart', 'from add to handler', 'ms'),
    ],
  },
  {
    heading: 'An embedded node',
    text:
      'The application has 30 queues with workers, and [runs the node itself](../guides/embedding.md). BullMQ has a Redis on the same machine. ' +
      'Both sync each write. Higher is better for the rate, and lower for the times.',
    peerName: 'BullMQ',
    rows: [
      embedded('embedded: each `add` awaits the one before', 'single adds', 'jobs/s'),
      embedded('embedded: from `add` to the handler', 'from add to handler', 'ms'),
      embedded('embedded: `counts()` of all 30 queues', 'counts of all queues', 'ms'),
    ],
  },
  {
    heading: 'Consumers with a slow handler',
    text:
      'Each call of the handler takes 50 ms, as a bulk insert does, and the topic has six partitions. The figure is the p99 from the send to the end of that call. ' +
      "The peer is the better of KafkaJS and Confluent's client, each with `eachBatch`. All clients read the same records of 200 bytes from one Ottla node at the same time. Lower is better.",
    peerName: 'better peer',
    rows: [1, 6].flatMap((concurrency) =>
      ['100', '5,000'].flatMap((rate) => liveTraffic(`${rate} records/s, concurrency ${concurrency}`)),
    ),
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
    heading: 'Stream processing',
    text:
      'One instance of each library processes page views from six partitions of an Ottla node: exactly once, with state on disk, and on one thread. There are 50,000 users and pages, and each result is checked. ' +
      "Ottla has its defaults. Kafka Streams is [tuned](../../bench/README.md#beside-kafka-streams), and the CPU of Java's compiler is not counted. " +
      'Live traffic is 100 views a second through all three queries. [All figures](tables.md#streams) include `mapAsync`, which Kafka Streams does not have.',
    peerName: 'Kafka Streams',
    rows: [
      ...['filter and map', 'count by page and minute', 'join with a table'].flatMap((query) => [
        streaming(`${query}: rate on a backlog`, 'records/s'),
        streaming(`${query}: CPU per record`, 'µs'),
      ]),
      streaming('peak memory on the backlogs', 'MiB'),
      ...['join with a table', 'count by page and minute'].flatMap((query) => [
        streaming(`${query}: live delay, p50`, 'ms'),
        streaming(`${query}: live delay, p99`, 'ms'),
      ]),
      streaming('gap in the output after `kill -9` and a restart', 'ms'),
    ],
  },
  {
    heading: 'Change capture',
    text:
      'Both follow a PostgreSQL table, and write JSON without schemas to an Ottla node. Ottla has its defaults, and publishes each change exactly once. ' +
      'Debezium publishes at least once. It runs on Kafka Connect with larger batches, polls every 10 ms, and has a heap of 512 MiB. ' +
      "CPU and memory are those of the connector's process, and Java's compiler is not counted. The delay lasts from an insert to a consumer, at 100 inserts a second. " +
      'The gap lasts from `kill -9` and an immediate restart until a new row arrives. For the sinks, see [all tables](tables.md#connect).',
    peerName: 'Debezium',
    rows: [
      capture('snapshot', 'rows/s'),
      capture('backlog of changes', 'rows/s'),
      capture('CPU per change', 'µs'),
      capture('peak memory', 'MiB'),
      capture('live delay, p50', 'ms'),
      capture('live delay, p99', 'ms'),
      capture('gap after a kill', 'ms'),
    ],
  },
  {
    heading: 'Copying from Kafka',
    text: "Both copy a backlog into an Ottla node. For Ottla's mirror, the costs are those of the whole node. For MirrorMaker 2, only its JVM counts.",
    peerName: 'MirrorMaker',
    rows: [
      copying('copying a backlog', 'MB/s', '1 KiB, rate', 'MirrorMaker'),
      copying('processor time of the copy', 's/GB', '1 KiB, processor time', 'MirrorMaker alone'),
      copying('memory during the copy', 'MB', '1 KiB, memory', 'MirrorMaker alone'),
    ],
  },
];

/** The rows of the README, beside the worst rates. Each label gets a title that needs no heading above it. */
export const headlines = {
  /** Both sides sync as they do by default. These rows come first. */
  asShipped: {
    'processing with an empty handler': 'processing jobs',
    'Java producer, 100 partitions': 'Java producer, 100 partitions',
    'production cluster: CPU per record': 'CPU per record, three secured nodes',
    'failover after a leader is killed': 'failover after a leader is killed',
  },
  /** The peer is set to sync each write, as Ottla does. */
  withEqualGuarantees: {
    'Java producer, 100 partitions, both sync': 'Java producer, 100 partitions, both sync',
    'idle node: memory': 'server memory with 30 idle queues, both sync',
  },
} as const;
