/** Random commands and replies of every kind. The types ensure that none is missing. */
import type { MetadataCommand, RepliesByKind } from '@ottla/metadata-core';
import * as fc from 'fast-check';

const text = fc.string({ unit: 'binary', maxLength: 12 });
const int = fc.oneof(fc.integer(), fc.maxSafeInteger());
const bytes = fc.uint8Array({ maxLength: 40 });
const maybe = <T>(one: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> => fc.option(one, { nil: undefined });
const list = <T>(one: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(one, { maxLength: 3 });
const purpose = fc.constantFrom('election' as const, 'lock' as const);
const election = fc.record({ purpose, name: text });
const validateOnly = fc.boolean();
const configs = fc.array(fc.tuple(text, fc.option(text)), { maxLength: 3 }).map((entries) => new Map(entries));
const outcome = fc.record({ code: fc.integer({ min: -1, max: 133 }), message: text });
const itemsWith = <T>(rest: { [Field in keyof T]: fc.Arbitrary<T[Field]> }) => list(fc.record({ ...rest, outcome }));
const path = text;

const condition = fc.oneof(
  fc.record({
    kind: fc.constant('number' as const),
    path,
    of: fc.constantFrom('version' as const, 'createRevision' as const, 'modRevision' as const, 'session' as const),
    is: fc.constantFrom('equal' as const, 'notEqual' as const, 'less' as const, 'greater' as const),
    number: int,
  }),
  fc.record({
    kind: fc.constant('value' as const),
    path,
    is: fc.constantFrom('equal' as const, 'notEqual' as const),
    value: bytes,
  }),
  fc.record({ kind: fc.constant('holds' as const), election, token: int }),
);

const operation = fc.oneof(
  fc.record({ kind: fc.constant('put' as const), path, sequential: fc.boolean(), value: bytes, session: maybe(int) }),
  fc.record({ kind: fc.constant('delete' as const), path }),
  fc.record({ kind: fc.constant('get' as const), path }),
);

const acl = fc.record({
  resourceType: int,
  resourceName: text,
  pattern: int,
  principal: text,
  host: text,
  operation: int,
  permission: int,
});

const aclFilter = fc.record({
  resourceType: maybe(int),
  resourceName: maybe(text),
  pattern: maybe(fc.oneof(int, fc.constant('match' as const))),
  principal: maybe(text),
  host: maybe(text),
  operation: maybe(int),
  permission: maybe(int),
});

const credential = fc.oneof(
  fc.record({ kind: fc.constant('delete' as const), user: text, mechanism: int }),
  fc.record({
    kind: fc.constant('set' as const),
    user: text,
    mechanism: int,
    salt: bytes,
    iterations: int,
    storedKey: bytes,
    serverKey: bytes,
  }),
);

type Kind = MetadataCommand['kind'];
/** All fields of a type. The round trip tests their types. */
type FieldsOf<T> = { readonly [Field in keyof T]-?: unknown };
type CommandOf<Of extends Kind> = FieldsOf<Omit<Extract<MetadataCommand, { readonly kind: Of }>, 'kind'>>;

const commands: { readonly [Of in Kind]: fc.Arbitrary<CommandOf<Of>> } = {
  initialiseCluster: fc.record({ clusterId: text }),
  registerBroker: fc.record({
    brokerId: int,
    incarnationId: text,
    endpoints: list(
      fc.record({
        name: text,
        host: text,
        port: int,
        securityProtocol: fc.constantFrom('PLAINTEXT' as const, 'SSL' as const),
      }),
    ),
    rack: maybe(text),
    hostId: maybe(int),
    fenced: fc.boolean(),
    sessionId: maybe(int),
    stoppedCleanly: maybe(fc.boolean()),
    flushPolicy: maybe(fc.constantFrom('group' as const, 'os' as const)),
    mark: maybe(fc.record({ brokerEpoch: int, count: int })),
    missingLogs: maybe(list(fc.record({ topicId: text, partitions: list(int) }))),
    features: maybe(list(fc.record({ name: text, min: int, max: int }))),
  }),
  unregisterBroker: fc.record({ brokerId: int }),
  reportProtections: fc.record({ nodeId: int, names: list(text), dropped: list(text), members: list(int) }),
  reportMark: fc.record({ brokerId: int, mark: fc.record({ brokerEpoch: int, count: int }) }),
  setBrokerState: fc.record({ brokerId: int, brokerEpoch: int, fenced: fc.boolean(), shuttingDown: fc.boolean() }),
  createTopics: fc.record({
    topics: list(
      fc.record({
        name: text,
        partitions: int,
        replicationFactor: int,
        assignments: list(fc.record({ partition: int, replicas: list(int) })),
        configs,
      }),
    ),
    validateOnly,
  }),
  deleteTopics: fc.record({ topics: list(fc.record({ name: maybe(text), topicId: maybe(text) })) }),
  createPartitions: fc.record({
    link: maybe(text),
    topics: list(fc.record({ name: text, count: int, assignments: maybe(list(list(int))) })),
    validateOnly,
  }),
  changePartition: fc.record({
    topicId: text,
    partition: int,
    brokerId: int,
    brokerEpoch: int,
    leaderEpoch: int,
    partitionEpoch: int,
    isr: list(fc.record({ brokerId: int, brokerEpoch: int })),
    recovering: fc.boolean(),
    isHandedOver: maybe(fc.boolean()),
  }),
  withdrawReplica: fc.record({ topicId: text, partition: int, brokerId: int, partitionEpoch: int }),
  electLeaders: fc.record({
    election: fc.constantFrom('preferred' as const, 'unclean' as const),
    partitions: maybe(list(fc.record({ topic: text, partition: int }))),
  }),
  balanceLeaders: fc.constant({}),
  compareLogs: fc.record({
    steps: list(
      fc.record({
        topicId: text,
        partition: int,
        leaderEpoch: int,
        step: fc.oneof(
          fc.constantFrom('begin' as const, 'timeOut' as const),
          fc.record({
            brokerId: int,
            brokerEpoch: int,
            endOffset: int,
            highWatermark: int,
            isDamaged: fc.boolean(),
            epochs: list(fc.record({ leaderEpoch: int, startOffset: int })),
          }),
        ),
      }),
    ),
  }),
  continueElections: fc.record({ leaving: maybe(list(int)) }),
  reassignPartitions: fc.record({
    partitions: list(fc.record({ topic: text, partition: int, replicas: maybe(list(int)) })),
    allowReplicationFactorChange: fc.boolean(),
    placement: maybe(fc.constantFrom('manual' as const, 'automatic' as const)),
  }),
  incrementalAlterConfigs: fc.record({
    resources: list(
      fc.record({
        type: int,
        name: text,
        changes: list(
          fc.record({
            name: text,
            operation: fc.constantFrom('set' as const, 'delete' as const, 'append' as const, 'subtract' as const),
            value: maybe(text),
          }),
        ),
      }),
    ),
    validateOnly,
  }),
  alterConfigs: fc.record({ resources: list(fc.record({ type: int, name: text, configs })), validateOnly }),
  allocateProducerIds: fc.record({ brokerId: int, brokerEpoch: int }),
  alterQuotas: fc.record({
    entries: list(
      fc.record({
        parts: list(fc.record({ type: text, name: fc.option(text) })),
        changes: list(fc.record({ name: text, value: maybe(fc.double()) })),
      }),
    ),
    validateOnly,
  }),
  openSession: fc.record({ owner: text, user: text, timeoutMs: int }),
  endSessions: fc.record({ sessionIds: list(int), reason: fc.constantFrom('closed' as const, 'expired' as const) }),
  transact: fc.record({ conditions: list(condition), operations: list(operation), otherwise: list(operation) }),
  campaign: fc.record({ purpose, name: text, sessionId: int, value: bytes, wait: fc.boolean() }),
  resign: fc.record({ purpose, name: text, sessionId: int, campaigned: int }),
  createAcls: fc.record({ acls: list(acl) }),
  deleteAcls: fc.record({ filters: list(aclFilter) }),
  alterCredentials: fc.record({
    changes: list(credential),
    condition: maybe(fc.constantFrom('new' as const, 'existing' as const, 'first' as const)),
  }),
  updateFeatures: fc.record({ updates: list(fc.record({ name: text, level: int })), validateOnly }),
  changeRegistry: fc.record({
    subject: text,
    change: fc.oneof(
      fc.record({
        kind: fc.constant('addVersion' as const),
        schema: fc.record({
          type: text,
          text,
          references: list(fc.record({ name: text, subject: text, version: int })),
          metadata: text,
          fingerprint: text,
          normalFingerprint: text,
          guid: text,
        }),
        id: maybe(int),
        version: maybe(int),
        read: list(fc.record({ subject: text, revision: int })),
      }),
      fc.record({ kind: fc.constant('deleteVersion' as const), version: int, permanent: fc.boolean() }),
      fc.record({ kind: fc.constant('setMode' as const), mode: maybe(text), force: fc.boolean() }),
    ),
  }),
  beginGeneration: fc.record({ generation: int, nowMs: int }),
  changeArchive: fc.record({
    topicId: text,
    partition: int,
    brokerId: int,
    leaderEpoch: int,
    pointer: fc.record({
      isTiered: fc.boolean(),
      manifest: text,
      version: int,
      era: int,
      startOffset: int,
      firstOffset: int,
      endOffset: int,
      stableOffset: int,
      completeOffset: int,
      bytes: int,
      segments: int,
      oldestEndOffset: int,
      oldestMs: int,
      uploadedAtMs: int,
      lastEpoch: int,
    }),
  }),
  raiseArchiveStart: fc.record({ topicId: text, partition: int, brokerId: int, leaderEpoch: int, startOffset: int }),
  beginTopicRestore: fc.record({
    topic: fc.record({ name: text, partitions: int, replicationFactor: int, assignments: fc.constant([]), configs }),
    replacedId: maybe(text),
    sourceLife: maybe(
      fc.record({
        life: fc.record({
          id: text,
          originId: text,
          continues: list(
            fc.record({ id: text, endOffsets: list(int), replacedAt: maybe(fc.record({ endOffsets: list(int) })) }),
          ),
        }),
        endOffsets: list(int),
      }),
    ),
    source: fc.record({
      pointId: int,
      takenAtMs: int,
      topicId: text,
      name: text,
      offsets: int,
      withGroups: fc.boolean(),
      skipped: fc.array(fc.record({ topic: fc.string(), partition: int, startOffset: int, endOffset: int })),
    }),
    coordinators: list(int),
    sealed: maybe(fc.record({ sealId: text, endOffsets: list(int) })),
  }),
  changeStandby: fc.record({
    version: fc.nat(),
    change: fc.oneof(
      fc.record({ kind: fc.constant('copy' as const), records: fc.uint8Array() }),
      fc.record({ kind: fc.constant('enter' as const), phase: fc.constant('drill' as const), nowMs: fc.nat() }),
    ),
  }),
  changeMirror: fc.record({
    link: text,
    change: fc.oneof(
      fc.record({
        kind: fc.constant('update'),
        definition: fc.record({ isPaused: maybe(fc.boolean()), secrets: bytes }),
      }),
      fc.record({ kind: fc.constant('note'), notes: configs }),
      fc.record({ kind: fc.constant('promote'), topicIds: list(text) }),
    ),
  }),
  sealTopic: fc.record({ topicId: text, seal: fc.record({ id: text, brokerId: int }), isSealed: fc.boolean() }),
  reportSharedEnds: fc.record({
    ends: list(fc.record({ topicId: text, partition: int, leaderEpoch: int, endOffset: int })),
  }),
  advanceTopicRestore: fc.record({
    topicId: text,
    list: fc.constantFrom('coordinators', 'partitions'),
    partition: int,
    counts: fc.record({ offsets: int, markers: int, groups: int, skippedGroups: int }),
  }),
  changeBucket: fc.record({
    expectedVersion: int,
    bucket: fc.record({
      version: int,
      owner: text,
      claim: int,
      era: int,
      points: list(fc.record({ id: int, takenAtMs: int, snapshot: text, isComplete: fc.boolean() })),
    }),
  }),
};

const key = fc.record({ path, value: bytes, createRevision: int, modRevision: int, version: int, session: maybe(int) });

const partition = fc.record({
  replicas: list(int),
  isr: list(int),
  eligibleLeaders: list(int),
  leader: int,
  leaderEpoch: int,
  partitionEpoch: int,
  recovering: fc.boolean(),
});

const replies: { readonly [Of in Kind]: fc.Arbitrary<FieldsOf<RepliesByKind[Of]>> } = {
  initialiseCluster: fc.record({ outcome }),
  registerBroker: fc.record({ outcome, brokerEpoch: int }),
  unregisterBroker: fc.record({ outcome }),
  reportProtections: fc.record({ outcome }),
  reportMark: fc.record({ outcome }),
  setBrokerState: fc.record({ outcome }),
  createTopics: fc.record({
    topics: itemsWith({ name: text, topicId: text, partitions: int, replicationFactor: int }),
  }),
  deleteTopics: fc.record({ topics: itemsWith({ name: maybe(text), topicId: text }) }),
  createPartitions: fc.record({ topics: itemsWith({ name: text }) }),
  changePartition: fc.record({ outcome, partition: maybe(partition) }),
  withdrawReplica: fc.record({ outcome }),
  electLeaders: fc.record({ partitions: itemsWith({ topic: text, partition: int }) }),
  balanceLeaders: fc.record({ elected: int }),
  compareLogs: fc.record({ outcome }),
  continueElections: fc.record({ changed: int }),
  reassignPartitions: fc.record({ partitions: itemsWith({ topic: text, partition: int }) }),
  incrementalAlterConfigs: fc.record({ resources: itemsWith({ type: int, name: text }) }),
  alterConfigs: fc.record({ resources: itemsWith({ type: int, name: text }) }),
  allocateProducerIds: fc.record({ outcome, firstProducerId: int, count: int }),
  alterQuotas: fc.record({ entries: itemsWith({}) }),
  openSession: fc.record({ outcome, sessionId: int }),
  endSessions: fc.record({ sessions: itemsWith({ sessionId: int }) }),
  transact: fc.record({
    outcome,
    held: fc.boolean(),
    revision: int,
    results: list(
      fc.record({ kind: fc.constantFrom('put', 'delete', 'get'), path, key: maybe(key), previous: maybe(key) }),
    ),
  }),
  campaign: fc.record({
    outcome,
    campaigned: int,
    token: int,
    ahead: int,
    leader: maybe(fc.record({ purpose, name: text, session: int, value: bytes, campaigned: int, token: int })),
  }),
  resign: fc.record({ outcome }),
  createAcls: fc.record({ acls: itemsWith({}) }),
  deleteAcls: fc.record({ filters: itemsWith({ deleted: list(acl) }) }),
  alterCredentials: fc.record({ users: itemsWith({ user: text }) }),
  updateFeatures: fc.record({ updates: itemsWith({ name: text }) }),
  changeRegistry: fc.record({ kind: fc.constant('changed'), versions: list(int), id: int, guid: text }),
  beginGeneration: fc.record({ outcome }),
  changeArchive: fc.record({ outcome }),
  raiseArchiveStart: fc.record({ outcome }),
  changeBucket: fc.record({ outcome }),
  beginTopicRestore: fc.record({ outcome }),
  changeMirror: fc.record({ outcome }),
  changeStandby: fc.record({ outcome }),
  advanceTopicRestore: fc.record({ outcome }),
  sealTopic: fc.record({ outcome }),
  reportSharedEnds: fc.record({ outcome }),
};

export const kindsOfCommands: readonly Kind[] = Object.keys(commands) as Kind[];

export function commandOf(kind: Kind): fc.Arbitrary<MetadataCommand> {
  return (commands[kind] as fc.Arbitrary<object>).map((command) => ({ kind, ...command }) as MetadataCommand);
}

export function replyOf(kind: Kind): fc.Arbitrary<RepliesByKind[Kind]> {
  return replies[kind] as unknown as fc.Arbitrary<RepliesByKind[Kind]>;
}
