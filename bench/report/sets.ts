/** All that docs/performance publishes: one set of figures for each question of a user. */

/** A program that a set needs. `published/needs.ts` finds or installs it. */
export type Need =
  | 'kafka'
  | 'kafkaStreams'
  | 'kcat'
  | 'javaTools'
  | 'replayer'
  | 'openLoop'
  | 'fleet'
  | 'redis'
  | 'nats'
  | 'rdKafka'
  | 'confluent'
  | 'mirrorMaker'
  | 'debezium'
  | 'postgres'
  | 'openSearch'
  | 'dbos'
  | 'seaweedFs';

export interface PublishedSet {
  /** The name of its scenario, of its file in `bench/figures`, and of its section in `tables.md`. */
  readonly name: string;
  readonly question: string;
  /** The arguments that choose the scenario and its cases. */
  readonly scenario: readonly string[];
  /** The arguments that `--quick` replaces. */
  readonly sizes: readonly string[];
  readonly needs: readonly Need[];
  /** An estimate for two cores, from the duration in `bench/figures`. All sets together must stay below 80 minutes. */
  readonly seconds: number;
}

const oneNode = ['--vs', 'kafka'];
const threeNodes = [...oneNode, '--nodes', '3'];
const threePairs = ['--pairs', '3'];

/** In the order of the run and of the page. */
export const publishedSets: readonly PublishedSet[] = [
  {
    name: 'kafka-production',
    question: 'What does a cluster cost with three replicas, TLS, logins, ACLs and zstd?',
    scenario: [...threeNodes, 'production'],
    sizes: threePairs,
    needs: ['kafka', 'javaTools'],
    seconds: 265,
  },
  {
    name: 'kafka',
    question: 'How fast is one partition written and read, and how much memory does a node need?',
    scenario: [...oneNode, 'throughput', '--only', '1024 B'],
    sizes: [...threePairs, '--gigabytes', '1.5'],
    needs: ['kafka', 'kcat'],
    seconds: 130,
  },
  {
    name: 'kafka-many-partitions',
    question: 'How fast are small batches written, and what do syncs cost?',
    scenario: [...oneNode, 'many-partitions'],
    sizes: threePairs,
    needs: ['kafka', 'javaTools', 'replayer'],
    seconds: 360,
  },
  {
    name: 'kafka-cluster-stall',
    question: 'How long does a producer wait when a leader dies?',
    scenario: [...threeNodes, 'stall'],
    sizes: threePairs,
    needs: ['kafka', 'openLoop'],
    seconds: 125,
  },
  {
    name: 'kafka-deployed',
    question: 'How fast are compressed and encrypted batches written, and what do the codecs and TLS cost?',
    scenario: [...oneNode, 'deployed'],
    sizes: [...threePairs, '--seconds', '0.8'],
    needs: ['kafka', 'javaTools', 'replayer'],
    seconds: 215,
  },
  {
    name: 'kafka-reads',
    question: 'How much can a broker deliver to several readers?',
    scenario: [...oneNode, 'reads'],
    sizes: [...threePairs, '--gigabytes', '2'],
    needs: ['kafka'],
    seconds: 260,
  },
  {
    name: 'kafka-cluster-latency',
    question: 'How long does a record take through three replicas?',
    scenario: [...threeNodes, 'latency', '--only', '1000/s'],
    sizes: threePairs,
    needs: ['kafka', 'openLoop'],
    seconds: 225,
  },
  {
    name: 'kafka-many-services',
    question: 'What do three nodes cost under many small services, when idle and under a light load?',
    scenario: [...threeNodes, 'many-services'],
    sizes: threePairs,
    needs: ['kafka', 'fleet'],
    seconds: 265,
  },
  {
    name: 'kafka-isolation',
    question: 'Does the work of other clients delay small writes?',
    scenario: [...oneNode, 'isolation'],
    sizes: threePairs,
    needs: ['kafka'],
    seconds: 182,
  },
  {
    name: 'isolation',
    question: 'Do a backup, a restore or the build of an index delay small writes?',
    scenario: ['isolation'],
    sizes: threePairs,
    needs: [],
    seconds: 56,
  },
  {
    name: 'kafka-groups',
    question: 'How long does the rebalance of a large group take?',
    scenario: [...oneNode, 'groups'],
    sizes: threePairs,
    needs: ['kafka'],
    seconds: 52,
  },
  {
    name: 'kafka-start',
    question: 'How soon does a new node take its first record?',
    scenario: [...oneNode, 'start'],
    sizes: threePairs,
    needs: ['kafka'],
    seconds: 40,
  },
  {
    name: 'queues',
    question: 'How fast are jobs added and processed?',
    scenario: ['queues'],
    sizes: threePairs,
    needs: ['redis'],
    seconds: 151,
  },
  {
    name: 'steps',
    question: 'How fast are jobs with steps and with children?',
    scenario: ['steps'],
    sizes: threePairs,
    needs: ['redis', 'postgres', 'dbos'],
    seconds: 90,
  },
  {
    name: 'small-application',
    question: 'What does a node cost beside an application with many queues and little traffic?',
    scenario: ['small-application'],
    sizes: ['--pairs', '5'],
    needs: ['redis'],
    seconds: 140,
  },
  {
    name: 'embedded',
    question: 'How fast are the single calls of an application with an embedded node?',
    scenario: ['embedded'],
    sizes: ['--pairs', '5'],
    needs: ['redis'],
    seconds: 65,
  },
  {
    name: 'sdk',
    question: 'How does the SDK compare with the Kafka clients for Node?',
    scenario: ['sdk', '--only', '1024 B'],
    sizes: threePairs,
    needs: ['rdKafka'],
    seconds: 150,
  },
  {
    name: 'application',
    question: 'How fast is the SDK beside a large heap and across a network, and how long does it take to load?',
    scenario: ['application'],
    sizes: threePairs,
    needs: [],
    seconds: 135,
  },
  {
    name: 'live',
    question: 'How late does a consumer with a slow bulk insert handle live traffic?',
    scenario: ['live'],
    sizes: [...threePairs, '--seconds', '5'],
    needs: ['confluent'],
    seconds: 110,
  },
  {
    name: 'keys',
    question: 'How fast are streams by key with ten million keys?',
    scenario: ['keys'],
    sizes: threePairs,
    needs: ['nats'],
    seconds: 141,
  },
  {
    name: 'streams',
    question: 'How fast is stream processing, on a backlog, with live traffic and after a crash?',
    scenario: ['streams', '--only', 'page views'],
    sizes: threePairs,
    needs: ['kafkaStreams'],
    seconds: 310,
  },
  {
    name: 'mirror',
    question: 'How fast is a Kafka cluster copied?',
    scenario: ['mirror', '--only', '1 KiB'],
    sizes: threePairs,
    needs: ['kafka', 'kcat', 'mirrorMaker'],
    seconds: 81,
  },
  {
    name: 'connect',
    question: 'How fast are the changes of a database captured, and do sinks keep up with a distant destination?',
    scenario: ['connect'],
    sizes: ['--pairs', '2'],
    needs: ['debezium', 'postgres'],
    seconds: 360,
  },
  {
    name: 'search',
    question: 'How fast is a search index filled, and does its sink keep up with a distant server?',
    scenario: ['search'],
    sizes: threePairs,
    needs: ['openSearch'],
    seconds: 100,
  },
  {
    name: 'standby',
    question: 'What does a standby cost, how far does it lag, and how long does a switch take?',
    scenario: ['standby'],
    sizes: ['--pairs', '2'],
    needs: [],
    seconds: 238,
  },
  {
    name: 'sizing',
    question: 'How much processor time do a byte, a record and a batch cost?',
    scenario: ['sizing'],
    sizes: [...threePairs, '--gigabytes', '0.3'],
    needs: ['kcat'],
    seconds: 66,
  },
  {
    name: 'brokers',
    question: 'Do several brokers on one machine help?',
    scenario: ['brokers'],
    sizes: threePairs,
    needs: [],
    seconds: 99,
  },
  {
    name: 'failover',
    question: 'What do 30,000 replicated partitions cost?',
    scenario: ['failover'],
    sizes: ['--partitions', '30000'],
    needs: [],
    seconds: 123,
  },
  {
    name: 'balancer',
    question: 'How much does a repair slow producers down?',
    scenario: ['balancer', '--only', 'repair'],
    sizes: threePairs,
    needs: [],
    seconds: 52,
  },
  {
    name: 'tiers',
    question: 'What does tiered storage cost?',
    scenario: ['tiers'],
    sizes: threePairs,
    needs: ['seaweedFs'],
    seconds: 144,
  },
];

/** The command that measures this set alone. */
export function commandOf({ scenario, sizes }: PublishedSet): string {
  const words = [...scenario, ...sizes].map((word) => (word.includes(' ') ? `'${word}'` : word));
  return `npm run bench -- ${words.join(' ')}`;
}
