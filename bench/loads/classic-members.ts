/**
 * Members of one group that use the classic protocol over the bare wire, as a client with Kafka's default heartbeat
 * interval. Again and again the last member leaves, and the others take over its partitions.
 */
import {
  ApiKey,
  decodeConsumerProtocolAssignment,
  decodeFetchResponse,
  decodeFindCoordinatorResponse,
  decodeHeartbeatResponse,
  decodeJoinGroupResponse,
  decodeLeaveGroupResponse,
  decodeOffsetFetchResponse,
  decodeSyncGroupResponse,
  encodeConsumerProtocolAssignment,
  encodeConsumerProtocolSubscription,
  encodeFetchRequest,
  encodeFindCoordinatorRequest,
  encodeHeartbeatRequest,
  encodeJoinGroupRequest,
  encodeLeaveGroupRequest,
  encodeOffsetFetchRequest,
  encodeSyncGroupRequest,
  type JoinGroupResponse,
  Reader,
  Writer,
} from '@ottla/kafka-protocol';
import { type KafkaCall, KafkaConnection } from '../lib/kafka-connection.ts';
import { sleep, watchUntil } from '../lib/pace.ts';
import { serve } from '../lib/serve.ts';

/** Where the members are, and how often one leaves. Each partition of the topic has a record. */
export interface ClassicMembersLoad {
  readonly port: number;
  readonly topic: string;
  readonly partitions: number;
  readonly members: number;
  readonly rounds: number;
  /** Default: Kafka's 3 s. */
  readonly heartbeatMs?: number;
}

/** For each round, from the request to leave until the others have read a record of every partition. */
export interface RebalanceOutcome {
  readonly totalMs: readonly number[];
  /** Without the wait for the next heartbeats: from the moment when the last member has learned of the rebalance. */
  readonly rebalanceMs: readonly number[];
}

const heartbeatIntervalMs = 3_000;
const sessionTimeoutMs = 45_000;
const rebalanceInProgress = 27;
const memberIdRequired = 79;
const groupId = 'group';
const retryMs = 100;
const hurryMs = 50;
const timeoutMs = 60_000;

serve(async (load: ClassicMembersLoad): Promise<RebalanceOutcome> => {
  const outcome = { totalMs: [] as number[], rebalanceMs: [] as number[] };
  const members = await Promise.all(Array.from({ length: load.members }, () => Member.start(load)));
  for (let round = 0; round < load.rounds; round += 1) {
    await becomeStable(members, load.partitions);
    const leaving = members.pop();
    const startedMs = performance.now();
    await leaving?.leave();
    await watchUntil('all partitions have a reader', () => readBy(members, startedMs).size === load.partitions);
    const endMs = Math.max(...members.map(({ readAtMs }) => readAtMs));
    outcome.totalMs.push(endMs - startedMs);
    outcome.rebalanceMs.push(endMs - Math.max(...members.map(({ toldAtMs }) => toldAtMs)));
    members.push(await Member.start(load));
  }
  // A member that has no id yet cannot leave, and the next call would wait for the end of its session.
  await becomeStable(members, load.partitions);
  await Promise.all(members.map((member) => member.leave()));
  return outcome;
});

/**
 * Resolves when the members share all partitions in one generation, and have read them. They send heartbeats without a
 * pause meanwhile, because nothing is measured yet.
 */
async function becomeStable(members: readonly Member[], partitions: number): Promise<void> {
  const isStable = (): boolean => {
    const generations = new Set(members.map(({ readGeneration }) => readGeneration));
    return generations.size === 1 && readBy(members, 0).size === partitions;
  };
  for (const endMs = performance.now() + timeoutMs; !isStable();) {
    if (performance.now() > endMs) throw new Error('the group is not stable');
    for (const member of members) member.hurry();
    await sleep(hurryMs);
  }
}

/** The partitions that these members have read since then. */
function readBy(members: readonly Member[], sinceMs: number): ReadonlySet<number> {
  return new Set(members.filter(({ readAtMs }) => readAtMs > sinceMs).flatMap(({ partitions }) => partitions));
}

class Member {
  readonly #connection: KafkaConnection;
  readonly #load: ClassicMembersLoad;
  #id = '';
  #generation = -1;
  #isOver = false;
  #run: Promise<void> = Promise.resolve();
  #endPause: () => void = () => undefined;
  partitions: readonly number[] = [];
  /** The last generation in which it has read its partitions; -1 before the first one. */
  readGeneration = -1;
  /** When it has read a record of each of its partitions, and when it has learned of the last rebalance. */
  readAtMs = 0;
  toldAtMs = 0;

  private constructor(connection: KafkaConnection, load: ClassicMembersLoad) {
    this.#connection = connection;
    this.#load = load;
  }

  /** Resolves when the coordinator is known. The member joins after that. */
  static async start(load: ClassicMembersLoad): Promise<Member> {
    const member = new Member(await KafkaConnection.open(load.port), load);
    await member.#findCoordinator();
    member.#run = member.#work();
    return member;
  }

  async leave(): Promise<void> {
    this.#isOver = true;
    this.hurry();
    const connection = await KafkaConnection.open(this.#load.port);
    await connection.call({
      key: ApiKey.LeaveGroup,
      version: 3,
      encode: (writer, version) =>
        encodeLeaveGroupRequest(writer, { groupId, members: [{ memberId: this.#id }] }, version),
      decode: decodeLeaveGroupResponse,
    });
    connection.close();
    void this.#run.catch(() => undefined).then(() => this.#connection.close());
  }

  /** Sends the next heartbeat now. */
  hurry(): void {
    this.#endPause();
  }

  #call<Result>(call: KafkaCall<Result>): Promise<Result> {
    return this.#connection.call(call);
  }

  async #findCoordinator(): Promise<void> {
    for (;;) {
      const { errorCode } = await this.#call({
        key: ApiKey.FindCoordinator,
        version: 2,
        encode: (writer, version) => encodeFindCoordinatorRequest(writer, { key: groupId, keyType: 0 }, version),
        decode: decodeFindCoordinatorResponse,
      });
      if (errorCode === 0) return;
      await sleep(retryMs);
    }
  }

  async #work(): Promise<void> {
    while (!this.#isOver) {
      const joined = await this.#join();
      if (joined === undefined || !(await this.#sync(joined))) continue;
      await this.#readOffsets();
      await this.#read();
      this.readAtMs = performance.now();
      this.readGeneration = this.#generation;
      while (!this.#isOver && (await this.#isStable()));
    }
  }

  async #join(): Promise<JoinGroupResponse | undefined> {
    const metadata = bytesOf((writer) => encodeConsumerProtocolSubscription(writer, { topics: [this.#load.topic] }, 0));
    const response = await this.#call({
      key: ApiKey.JoinGroup,
      version: 5,
      encode: (writer, version) => {
        const protocols = [{ name: 'range', metadata }];
        const timeouts = { sessionTimeoutMs, rebalanceTimeoutMs: timeoutMs };
        const request = { groupId, memberId: this.#id, protocolType: 'consumer', protocols, ...timeouts };
        encodeJoinGroupRequest(writer, request, version);
      },
      decode: decodeJoinGroupResponse,
    });
    if (response.errorCode === memberIdRequired) this.#id = response.memberId;
    if (response.errorCode !== 0) {
      if (response.errorCode !== memberIdRequired) await sleep(retryMs);
      return undefined;
    }
    this.#id = response.memberId;
    this.#generation = response.generationId;
    return response;
  }

  /** The leader gives each member a range of partitions. */
  async #sync({ members }: JoinGroupResponse): Promise<boolean> {
    const { topic, partitions: count } = this.#load;
    const assignments = members.map(({ memberId }, index) => {
      const first = Math.ceil((index * count) / members.length);
      const end = Math.ceil(((index + 1) * count) / members.length);
      const partitions = Array.from({ length: end - first }, (_, at) => first + at);
      const assignedPartitions = [{ topic, partitions }];
      const assignment = bytesOf((writer) => encodeConsumerProtocolAssignment(writer, { assignedPartitions }, 0));
      return { memberId, assignment };
    });
    const { errorCode, assignment } = await this.#call({
      key: ApiKey.SyncGroup,
      version: 3,
      encode: (writer, version) => {
        const request = { groupId, generationId: this.#generation, memberId: this.#id, assignments };
        encodeSyncGroupRequest(writer, request, version);
      },
      decode: decodeSyncGroupResponse,
    });
    if (errorCode !== 0) return false;
    const reader = new Reader(assignment);
    const { assignedPartitions } = decodeConsumerProtocolAssignment(reader, reader.int16());
    this.partitions = assignedPartitions.flatMap(({ partitions }) => partitions);
    return true;
  }

  async #readOffsets(): Promise<void> {
    const request = { groupId, topics: [{ name: this.#load.topic, partitionIndexes: this.partitions }] };
    await this.#call({
      key: ApiKey.OffsetFetch,
      version: 5,
      encode: (writer, version) => encodeOffsetFetchRequest(writer, request, version),
      decode: decodeOffsetFetchResponse,
    });
  }

  /** Reads the first record of each partition. */
  async #read(): Promise<void> {
    const missing = new Set(this.partitions);
    while (missing.size > 0 && !this.#isOver) {
      const partitions = [...missing].map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 10_000 }));
      const request = {
        ...{ replicaId: -1, maxWaitMs: 100, minBytes: 1, maxBytes: 10_000_000, isolationLevel: 0 },
        ...{ sessionId: 0, sessionEpoch: -1, topics: [{ topic: this.#load.topic, partitions }] },
      };
      const { responses } = await this.#call({
        key: ApiKey.Fetch,
        version: 11,
        encode: (writer, version) => encodeFetchRequest(writer, request, version),
        decode: decodeFetchResponse,
      });
      for (const { partitionIndex, records } of responses.flatMap((topic) => topic.partitions))
        if ((records?.length ?? 0) > 0) missing.delete(partitionIndex);
    }
  }

  async #isStable(): Promise<boolean> {
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, this.#load.heartbeatMs ?? heartbeatIntervalMs);
      this.#endPause = () => {
        clearTimeout(timer);
        resolve();
      };
    });
    if (this.#isOver) return false;
    const { errorCode } = await this.#call({
      key: ApiKey.Heartbeat,
      version: 3,
      encode: (writer, version) => {
        encodeHeartbeatRequest(writer, { groupId, generationId: this.#generation, memberId: this.#id }, version);
      },
      decode: decodeHeartbeatResponse,
    });
    if (errorCode === rebalanceInProgress) this.toldAtMs = performance.now();
    return errorCode === 0;
  }
}

function bytesOf(encode: (writer: Writer) => void): Uint8Array {
  const writer = new Writer(1_024);
  writer.int16(0);
  encode(writer);
  return Buffer.concat(writer.finish());
}
