/**
 * One history: requests from one seed, sent to both brokers one after the other, and the differences between the
 * responses. It ends at the first difference in an error code of a request that changes state, because the brokers then
 * have different states. Its topics are deleted at the end.
 */
import { ApiKey, type JoinGroupResponse } from '@ottla/kafka-protocol';
import { createSeededRandomness } from '@ottla/testing';
import { sleep } from '../../support/wait.ts';
import { addressOf, randomAcls, removalOf } from './acls.ts';
import { cases } from './cases.ts';
import { type Difference, differencesOf } from './differences.ts';
import { Draws } from './draws.ts';
import { normalForm } from './normal-form.ts';
import { type Ask, type Outcome, Peer, resolveFor } from './peer.ts';
import { rareRequests, rareTopic } from './rare-requests.ts';
import { makeRequest } from './request-maker.ts';
import type { Settling } from './settling.ts';

/** Both brokers and their common settings. */
export interface Stage {
  readonly kafkaPort: number;
  readonly ottlaPort: number;
  readonly apis: readonly ServedVersions[];
  readonly settling: Settling;
  /** The base of the timestamps of records, for all histories of a run. */
  readonly timeMs: number;
  /** Whether the brokers enforce ACLs, and each history has random ones. */
  readonly hasAcls: boolean;
}

/** The versions of an API that Ottla supports and the schema has. */
export interface ServedVersions {
  readonly key: number;
  readonly name: string;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** A request with different responses. */
export interface Finding {
  readonly seed: number;
  readonly step: number;
  readonly api: string;
  readonly version: number;
  /** The request to Ottla. */
  readonly request: Readonly<Record<string, unknown>>;
  readonly outcomes: readonly [Outcome, Outcome];
  readonly differences: readonly Difference[];
}

/** The result of one history. */
export interface HistoryResult {
  readonly requests: ReadonlyMap<string, number>;
  readonly findings: readonly Finding[];
}

const stepsMax = 40;
const creationMsMax = 15_000;
const creationPollMs = 5;
const groupChanges: readonly number[] = [
  ApiKey.OffsetCommit,
  ApiKey.JoinGroup,
  ApiKey.SyncGroup,
  ApiKey.LeaveGroup,
  ApiKey.DeleteGroups,
  ApiKey.OffsetDelete,
];
/** The responses to these differ after one broker has made a change and the other has not. */
const changing: ReadonlySet<number> = new Set([
  ApiKey.Produce,
  ApiKey.Metadata,
  ApiKey.CreateTopics,
  ApiKey.DeleteTopics,
  ApiKey.DeleteRecords,
  ApiKey.InitProducerId,
  ApiKey.AlterConfigs,
  ApiKey.CreatePartitions,
  ApiKey.AlterPartitionReassignments,
  ApiKey.IncrementalAlterConfigs,
  ApiKey.AlterClientQuotas,
  ApiKey.CreateAcls,
  ApiKey.DeleteAcls,
  ...groupChanges,
]);
/** Changes that are in effect at their response, because they do not change the metadata. */
const unsettling: ReadonlySet<number> = new Set([
  ApiKey.Produce,
  ApiKey.DeleteRecords,
  ApiKey.InitProducerId,
  ...groupChanges,
]);
/** The relative frequency of an API; 1 without an entry. */
const weights: ReadonlyMap<number, number> = new Map([
  [ApiKey.Produce, 5],
  [ApiKey.Fetch, 4],
  [ApiKey.ListOffsets, 3],
  [ApiKey.Metadata, 2],
  [ApiKey.CreateTopics, 2],
  [ApiKey.IncrementalAlterConfigs, 2],
  [ApiKey.DescribeConfigs, 2],
  [ApiKey.JoinGroup, 3],
  [ApiKey.SyncGroup, 2],
  [ApiKey.OffsetCommit, 2],
  [ApiKey.OffsetFetch, 2],
]);

/** Whether the brokers may have different states, not only different responses. */
function isOfState({ path, kafka, ottla }: Difference): boolean {
  return /(^|\.)(errorCode|outcome|baseOffset)$/.test(path) || kafka === 'missing' || ottla === 'missing';
}

/** Whether Kafka's broker must apply a change, which it does some time after the response. */
function changesMetadata(key: number, request: Readonly<Record<string, unknown>>, kafka: Outcome): boolean {
  if (key === ApiKey.Metadata) return request['allowAutoTopicCreation'] === true;
  if (!changing.has(key) || unsettling.has(key) || request['validateOnly'] === true) return false;
  return kafka.kind !== 'responded' || /"errorCode":0[,}]/.test(JSON.stringify(kafka.response));
}

/** Kafka drops all but the last batch for a partition, and with acks=0 there is no response that shows it. */
const isAskedTwice = (request: Readonly<Record<string, unknown>>): boolean =>
  cases.get('a partition twice')?.(request) ?? false;

function learnMember(peer: Peer, { memberId, generationId }: JoinGroupResponse): void {
  if (memberId !== '' && !peer.members.includes(memberId)) peer.members.push(memberId);
  if (generationId >= 0) peer.generation = generationId;
}

/** Runs the history of a seed. */
export async function playHistory(stage: Stage, seed: number, time = 1): Promise<HistoryResult> {
  const history = new History(stage, seed, time);
  try {
    await history.play();
    return history;
  } finally {
    await history.end();
  }
}

class History implements HistoryResult {
  readonly requests: Map<string, number> = new Map<string, number>();
  readonly findings: Finding[] = [];
  readonly #stage: Stage;
  readonly #seed: number;
  readonly #draws: Draws;
  readonly #kafka: Peer;
  readonly #ottla: Peer;
  /** The address of a history with ACLs. */
  readonly #from: string | undefined;
  #step = 0;

  constructor(stage: Stage, seed: number, time: number) {
    this.#stage = stage;
    this.#seed = seed;
    const prefix = `beside-${stage.timeMs}-${time}-${String(seed).padStart(8, '0')}-`;
    this.#draws = new Draws(createSeededRandomness(seed), prefix, stage.timeMs);
    this.#from = stage.hasAcls ? addressOf(seed, time) : undefined;
    this.#kafka = new Peer('Kafka', stage.kafkaPort, this.#from);
    this.#ottla = new Peer('Ottla', stage.ottlaPort, this.#from);
  }

  async play(): Promise<void> {
    for (const ask of this.#beginning()) await this.#compare({ ...ask, isAdmin: true });
    if (this.#from !== undefined) await this.#compare(randomAcls(this.#draws, this.#from));
    await this.#playRandom();
    if (this.#from !== undefined) return;
    for (const ask of rareRequests(this.#seed, this.#draws.name(rareTopic))) await this.#compare(ask);
  }

  async #playRandom(): Promise<void> {
    const { chance } = this.#draws;
    const urn = this.#stage.apis.flatMap((api) => Array.from({ length: weights.get(api.key) ?? 1 }, () => api));
    while (this.#step < stepsMax) {
      const { key, minVersion, maxVersion } = chance.pick(urn);
      const version = chance.between(minVersion, maxVersion);
      if (!(await this.#compare({ key, version, request: makeRequest(key, version, this.#draws) }))) return;
    }
  }

  /** Two topics and two producers at the start. */
  #beginning(): Ask[] {
    const topic = (short: string, numPartitions: number): unknown => ({
      name: this.#draws.name(short),
      numPartitions,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    });
    const topics = [topic('a', 1), topic('b', 3)];
    const producer = { transactionalId: null, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
    return [
      { key: ApiKey.CreateTopics, version: 7, request: { topics, timeoutMs: 20_000, validateOnly: false } },
      { key: ApiKey.InitProducerId, version: 4, request: producer },
      { key: ApiKey.InitProducerId, version: 4, request: producer },
    ];
  }

  /** Sends a request to both. Returns whether they have the same state afterwards. */
  async #compare(ask: Ask): Promise<boolean> {
    const step = (this.#step += 1);
    const api = this.#stage.apis.find(({ key }) => key === ask.key)?.name ?? String(ask.key);
    this.requests.set(api, (this.requests.get(api) ?? 0) + 1);
    const request = resolveFor(this.#ottla, ask.request) as Readonly<Record<string, unknown>>;
    const outcomes = await Promise.all([this.#askKafka(ask), this.#ottla.ask(ask)]);
    if (changesMetadata(ask.key, request, outcomes[0]))
      await this.#stage.settling.settle([this.#kafka, this.#ottla], this.#names());
    const differences = this.#differences(api, outcomes);
    this.#learn(ask, outcomes);
    if (ask.key === ApiKey.Produce && request['acks'] === 0 && isAskedTwice(request)) return false;
    if (differences.length === 0) return true;
    this.findings.push({ seed: this.#seed, step, api, version: ask.version, request, outcomes, differences });
    return !changing.has(ask.key) || !differences.some(isOfState);
  }

  /**
   * For a missing topic, Kafka responds to Metadata with UNKNOWN_TOPIC_OR_PARTITION and creates it afterwards, so
   * clients repeat the request. This function does the same.
   */
  async #askKafka(ask: Ask): Promise<Outcome> {
    const end = performance.now() + creationMsMax;
    for (;;) {
      const outcome = await this.#kafka.ask(ask);
      if (ask.key !== ApiKey.Metadata || outcome.kind !== 'responded') return outcome;
      const { allowAutoTopicCreation } = ask.request as { readonly allowAutoTopicCreation: boolean };
      const { topics } = outcome.response as { readonly topics: readonly { readonly errorCode: number }[] };
      const isComing = topics.some(({ errorCode }) => errorCode === 3 || errorCode === 5);
      if (!allowAutoTopicCreation || !isComing || performance.now() > end) return outcome;
      await sleep(creationPollMs);
    }
  }

  #differences(api: string, [kafka, ottla]: readonly [Outcome, Outcome]): Difference[] {
    if (kafka.kind !== ottla.kind) return [{ path: 'outcome', kafka: kafka.kind, ottla: ottla.kind }];
    if (kafka.kind !== 'responded' || ottla.kind !== 'responded') return [];
    const { prefix } = this.#draws;
    return differencesOf(
      normalForm(kafka.response, { api, peer: this.#kafka, prefix }),
      normalForm(ottla.response, { api, peer: this.#ottla, prefix }),
    );
  }

  /** Stores the values that later requests use. */
  #learn({ key }: Ask, outcomes: readonly [Outcome, Outcome]): void {
    for (const [peer, outcome] of [
      [this.#kafka, outcomes[0]],
      [this.#ottla, outcomes[1]],
    ] as const) {
      if (outcome.kind !== 'responded') continue;
      const response = outcome.response as Readonly<Record<string, number>>;
      if (key === ApiKey.InitProducerId && response['errorCode'] === 0)
        peer.producers.push({ id: response['producerId'] ?? -1, epoch: response['producerEpoch'] ?? -1 });
      if (key === ApiKey.JoinGroup) learnMember(peer, outcome.response as JoinGroupResponse);
      if (key === ApiKey.Fetch && response['errorCode'] === 0) peer.sessionId = response['sessionId'] ?? 0;
    }
    // A session that only one of them has is not used again.
    if (this.#kafka.sessionId === 0 || this.#ottla.sessionId === 0) this.#kafka.sessionId = this.#ottla.sessionId = 0;
  }

  #names(): string[] {
    return ['a', 'b', 'c', 'd', 'never', rareTopic].map((short) => this.#draws.name(short));
  }

  /** Closes the connections, and deletes the topics if the brokers respond. */
  async end(): Promise<void> {
    for (const peer of [this.#kafka, this.#ottla]) {
      const topicNames = [...peer.topicIds.keys()];
      const request = { topicNames, topics: [], timeoutMs: 20_000 };
      if (topicNames.length > 0) await peer.ask({ key: ApiKey.DeleteTopics, version: 5, request, isAdmin: true });
      if (this.#from !== undefined) await peer.ask(removalOf(this.#draws, this.#from));
      peer.close();
    }
  }
}
