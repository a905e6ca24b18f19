/**
 * Errors that the nodes of a cluster return instead of serving a request, for tests of clients. They apply to both the
 * Kafka and the gRPC listener, because both use the same services.
 */
import { describeError, ErrorCode, type ErrorName, noTopicId, outcome } from '@ottla/base';
import { type BrokerServices, type FetchResult, nothingToCancel, type ProduceResult } from '@ottla/broker';
import { invalidSettings } from '../node-error.ts';

/** Requests to the coordinator of a group, by the names that the services use. */
const groupApis = {
  join: 'JoinGroup',
  sync: 'SyncGroup',
  heartbeat: 'Heartbeat',
  leave: 'LeaveGroup',
  consumerHeartbeat: 'ConsumerGroupHeartbeat',
  commitOffsets: 'OffsetCommit',
  fetchOffsets: 'OffsetFetch',
} as const;

const otherApis = ['Produce', 'Fetch', 'ListOffsets', 'FindCoordinator', 'InitProducerId', 'CreateTopics'] as const;

/** The APIs that `failNext` can make fail, by their names in the Kafka protocol. */
export type FailingApi = (typeof otherApis)[number] | (typeof groupApis)[keyof typeof groupApis];

const apis: readonly string[] = [...otherApis, ...Object.values(groupApis)];

export class PlannedErrors {
  readonly #planned = new Map<string, ErrorCode[]>();

  /** The next requests of this API, to any node, fail. Throws a `NodeError` (`invalidSettings`). */
  plan(api: FailingApi, error: ErrorName, times: number): void {
    if (!apis.includes(api)) throw invalidSettings(`failNext has no API ${api}; it has ${apis.join(', ')}`);
    if (!Object.hasOwn(ErrorCode, error) || error === 'NONE')
      throw invalidSettings(`${error} is no error of the Kafka protocol, such as NOT_LEADER_OR_FOLLOWER`);
    if (!Number.isInteger(times) || times < 1)
      throw invalidSettings(`times is ${times}, but it must be a whole number from 1`);
    const planned = this.#planned.get(api) ?? [];
    this.#planned.set(api, [...planned, ...Array.from({ length: times }, () => ErrorCode[error])]);
  }

  /** Lets the services of a node return the errors. */
  install(services: BrokerServices): void {
    this.#installProduce(services);
    this.#installFetch(services);
    this.#installGroups(services);
    this.#installOthers(services);
  }

  #take(api: FailingApi): ErrorCode | undefined {
    return this.#planned.get(api)?.shift();
  }

  #installProduce({ produce }: BrokerServices): void {
    const serve = produce.produce.bind(produce);
    produce.produce = (caller, request, respond) => {
      const error = this.#take('Produce');
      if (error === undefined) return serve(caller, request, respond);
      respond(request.partitions.map(() => failedProduce(error)));
      return nothingToCancel;
    };
  }

  #installFetch({ fetch }: BrokerServices): void {
    const serve = fetch.fetch.bind(fetch);
    fetch.fetch = (caller, request, respond) => {
      const error = this.#take('Fetch');
      if (error === undefined) return serve(caller, request, respond);
      const results = request.partitions.map(() => failedFetch(error));
      respond({ isWithheld: false, results, bytes: 0, heldBytes: 0, bufferRefs: [] });
      return { cancel: nothingToCancel, respondNow: () => undefined };
    };
  }

  #installGroups({ groups }: BrokerServices): void {
    const ask = groups.ask.bind(groups);
    groups.ask = (caller, kind, request, respond) => {
      const api = kind in groupApis ? groupApis[kind as keyof typeof groupApis] : undefined;
      const error = api === undefined ? undefined : this.#take(api);
      if (error === undefined) return ask(caller, kind, request, respond);
      respond({ ok: false, outcome: outcome(error) });
      return nothingToCancel;
    };
    const find = groups.findCoordinator.bind(groups);
    groups.findCoordinator = async (caller, groupId) => {
      const error = this.#take('FindCoordinator');
      if (error === undefined) return await find(caller, groupId);
      return { error, message: describeError(error).sentence, nodeId: -1, partition: -1 };
    };
  }

  #installOthers({ offsets, producers, topics }: BrokerServices): void {
    const list = offsets.listOffsets.bind(offsets);
    offsets.listOffsets = async (caller, isolation, requested) => {
      const error = this.#take('ListOffsets');
      if (error === undefined) return await list(caller, isolation, requested);
      return requested.map(() => ({ error, offset: -1, timestampMs: -1, leaderEpoch: -1 }));
    };
    const init = producers.initProducerId.bind(producers);
    producers.initProducerId = async (caller) => {
      const error = this.#take('InitProducerId');
      if (error === undefined) return await init(caller);
      return { outcome: outcome(error), producerId: -1, producerEpoch: -1 };
    };
    const create = topics.create.bind(topics);
    topics.create = async (caller, request) => {
      const error = this.#take('CreateTopics');
      if (error === undefined) return await create(caller, request);
      const refused = { outcome: outcome(error), topicId: noTopicId, partitions: -1, replicationFactor: -1 };
      return request.topics.map(({ name }) => ({ name, ...refused }));
    };
  }
}

function failedProduce(error: ErrorCode): ProduceResult {
  const message = describeError(error).sentence;
  return { error, message, baseOffset: -1, logAppendTimeMs: -1, logStartOffset: -1, currentLeader: undefined };
}

function failedFetch(error: ErrorCode): FetchResult {
  return {
    error,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    chunks: [],
    range: undefined,
    bufferRefs: [],
    bytes: 0,
    messages: 0,
    hasMore: false,
    traffic: undefined,
    abortedTransactions: undefined,
    currentLeader: undefined,
    divergingEpoch: undefined,
  };
}
