/** A member leaves a large group of the classic protocol, on both servers with the same client. */
import { ApiKey, decodeProduceResponse, encodeProduceRequest } from '@ottla/kafka-protocol';
import { findKafka, kafkaVersion } from '../../test-e2e/support/programs/kafka-distribution.ts';
import { createTopic } from '../../test-e2e/support/topics.ts';
import { KafkaConnection } from '../lib/kafka-connection.ts';
import { sleep } from '../lib/pace.ts';
import { prepareBatch } from '../lib/prepared-batches.ts';
import { withProgram } from '../lib/programs.ts';
import { ratiosOf, spreadOf } from '../lib/statistics.ts';
import type { ClassicMembersLoad, RebalanceOutcome } from '../loads/classic-members.ts';
import { nothing, type ScenarioResult } from '../report/result.ts';
import { spreadText } from '../report/text.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import type { Candidate } from './candidate.ts';
import type { Match } from './throughput.ts';
import { withServers } from './two-servers.ts';

/** The size of a group and of its topic. */
interface GroupSize {
  readonly members: number;
  readonly partitions: number;
}

const groupSizes: Readonly<Record<'usual' | 'quick', GroupSize>> = {
  usual: { members: 10, partitions: 900 },
  quick: { members: 2, partitions: 10 },
};
const topic = 'shared';
const recordBytes = 100;
const produceVersion = 8;
const retryMs = 100;
/** On a busy machine Kafka needs two minutes to create 900 partitions. */
const fillTimeoutMs = 240_000;

export const kafkaGroupsScenario: Scenario = {
  name: 'kafka-groups',
  part: 'groups',
  about: `a member leaves a large group, beside Apache Kafka ${kafkaVersion}`,
  peer: `Apache Kafka ${kafkaVersion}`,
  run: async (context) => {
    const kafka = await findKafka(context.progress);
    if ('missing' in kafka) return { ...nothing, skipped: [kafka.missing] };
    const size = context.options.quick ? groupSizes.quick : groupSizes.usual;
    return withServers(kafka.found, context, (match) => measureGroups(match, size));
  },
};

/** How long the others need to read all partitions, and how much of it is the rebalance itself. */
async function measureGroups({ kafka, ottla, pairs, progress }: Match, sizes: GroupSize): Promise<ScenarioResult> {
  progress(`creating ${sizes.partitions} partitions on both servers`);
  await Promise.all([fill(kafka, sizes.partitions), fill(ottla, sizes.partitions)]);
  const measure = async (candidate: Candidate): Promise<RebalanceOutcome> => {
    progress(`${candidate.name}: one of ${sizes.members} members leaves, ${pairs} times`);
    const load: ClassicMembersLoad = { port: candidate.port, topic, ...sizes, rounds: pairs };
    return withProgram('loads/classic-members.ts', (program) => program.call<RebalanceOutcome>(load));
  };
  const [ofKafka, ofOttla] = [await measure(kafka), await measure(ottla)];
  const row = (name: string, part: keyof RebalanceOutcome): string[] => [
    name,
    spreadText(spreadOf(ofKafka[part])),
    spreadText(spreadOf(ofOttla[part])),
  ];
  return {
    ...nothing,
    measures: [
      {
        name: `one of ${sizes.members} members leaves: the rebalance without the wait for heartbeats`,
        unit: 'of Kafka',
        value: ratiosOf(ofOttla.rebalanceMs, ofKafka.rebalanceMs),
        wanted: '<= 1',
      },
    ],
    tables: [
      {
        title: `A member leaves, until all ${sizes.partitions} partitions are read again, classic protocol, milliseconds`,
        note: 'The member leaves directly after a rebalance, so the others learn of it with their next heartbeat 3 s later',
        columns: ['from', 'Kafka', 'Ottla'],
        rows: [
          row('the request to leave', 'totalMs'),
          row('the moment when the last member has learned of it', 'rebalanceMs'),
        ],
      },
    ],
  };
}

/** Creates the topic, with one record in each partition. Kafka confirms the creation before it leads all partitions. */
async function fill({ name, port }: Candidate, partitions: number): Promise<void> {
  await createTopic(`127.0.0.1:${port}`, topic, partitions);
  const connection = await KafkaConnection.open(port);
  const all = Array.from({ length: partitions }, (_, partition) => partition);
  const endMs = performance.now() + fillTimeoutMs;
  let missing = await produceOneEach(connection, all);
  while (missing.length > 0) {
    if (performance.now() > endMs) throw new Error(`${name} refuses records for ${missing.length} partitions`);
    await sleep(retryMs);
    missing = await produceOneEach(connection, missing);
  }
  connection.close();
}

/** Sends one record to each of these partitions. Returns those that refused it. */
async function produceOneEach(connection: KafkaConnection, partitions: readonly number[]): Promise<readonly number[]> {
  const { bytes: records } = prepareBatch(1, recordBytes);
  const partitionData = partitions.map((index) => ({ index, records }));
  const { responses } = await connection.call({
    key: ApiKey.Produce,
    version: produceVersion,
    encode: (writer, version) => {
      const request = { acks: 1, timeoutMs: fillTimeoutMs, topicData: [{ name: topic, partitionData }] };
      encodeProduceRequest(writer, request, version);
    },
    decode: decodeProduceResponse,
  });
  return responses
    .flatMap(({ partitionResponses }) => partitionResponses)
    .filter(({ errorCode }) => errorCode !== 0)
    .map(({ index }) => index);
}
