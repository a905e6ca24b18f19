import type { BrokerEpoch, BrokerId, LeaderEpoch, PartitionIndex, ProducerId, TopicId } from '@ottla/base';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type Acl,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResourceType,
  type Candidate,
  ConfigResourceType,
  decodeRecord,
  decodeRecords,
  encodeRecord,
  encodeRecords,
  type KeyState,
  type MetadataRecord,
  RecordFormatError,
  type Revision,
  ScramMechanism,
  type SessionId,
} from '../../src/index.ts';

const record = { kind: 'topicCreated', topicId: 'a'.repeat(32) as TopicId, name: 'orders' } as const;

test('an unknown field is skipped', () => {
  const bytes = encodeRecord(record);
  const longer = Uint8Array.from([...bytes, 99, 3, 1, 2, 3]);
  longer[2] = (longer[2] ?? 0) + 5;

  expect(decodeRecord(longer)).toEqual(record);
});

test('an unknown kind of record is refused as unsupported', () => {
  expect(() => decodeRecords(Uint8Array.of(1, 120, 0))).toThrow(expect.objectContaining({ code: 'unsupported' }));
});

test('records in a newer format are refused as unsupported', () => {
  expect(() => decodeRecords(Uint8Array.of(2))).toThrow(expect.objectContaining({ code: 'unsupported' }));
});

test('truncated records are refused as damaged', () => {
  const bytes = encodeRecord(record);

  for (let length = 2; length < bytes.length; length += 1)
    expect(() => decodeRecords(bytes.subarray(0, length))).toThrow(RecordFormatError);
});

test('random bytes are decoded, or refused with a RecordFormatError', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      try {
        decodeRecords(Uint8Array.of(1, ...bytes));
      } catch (error) {
        expect(error).toBeInstanceOf(RecordFormatError);
      }
    }),
    { numRuns: 2000 },
  );
});

test('an empty list of records has one byte', () => {
  expect(encodeRecords([])).toEqual(Uint8Array.of(1));
  expect(decodeRecords(Uint8Array.of(1))).toEqual([]);
});

const topicId = 'b'.repeat(32) as TopicId;
const endpoint = { name: 'kafka', host: 'h', port: 9092, securityProtocol: 'SASL_SSL' } as const;
const broker = {
  id: 3 as BrokerId,
  epoch: 9 as BrokerEpoch,
  incarnationId: 'c'.repeat(32),
  endpoints: [endpoint, { ...endpoint, name: 'grpc', securityProtocol: 'PLAINTEXT' }],
  rack: 'r',
  fenced: true,
  shuttingDown: true,
  sessionId: 12 as SessionId,
  features: [{ name: 'metadata.version', min: 1, max: 2 }],
} as const;
const state = {
  replicas: [1, 2] as BrokerId[],
  isr: [2] as BrokerId[],
  eligibleLeaders: [1] as BrokerId[],
  leader: 2 as BrokerId,
  leaderEpoch: 7 as LeaderEpoch,
  partitionEpoch: 8,
  recovering: true,
};
const session = { id: 12 as SessionId, owner: 'User:größe', timeoutMs: 9_000 };
const key: KeyState = {
  path: '/a/ü',
  value: Uint8Array.of(0, 255),
  createRevision: 13 as Revision,
  modRevision: (2 ** 40) as Revision,
  version: 3,
  session: session.id,
};
const candidate: Candidate = {
  purpose: 'election',
  name: 'workers',
  session: session.id,
  value: Uint8Array.of(1),
  campaigned: 14 as Revision,
  token: 0 as Revision,
};
const acl: Acl = {
  resourceType: AclResourceType.topic,
  resourceName: 'orders',
  pattern: AclPattern.literal,
  principal: 'User:alice',
  host: '*',
  operation: AclOperation.read,
  permission: AclPermission.allow,
};
const credential = {
  user: 'alice',
  mechanism: ScramMechanism.sha256,
  salt: Uint8Array.of(1, 2),
  iterations: 4096,
  storedKey: Uint8Array.of(3),
  serverKey: Uint8Array.of(),
};
const setting = { kind: 'configSet', name: 'retention.ms', value: '1' } as const;

/** Samples of every record kind, and of every branch in its decoder. A kind without a sample does not compile. */
const samples: { readonly [Kind in MetadataRecord['kind']]: readonly Extract<MetadataRecord, { kind: Kind }>[] } = {
  clusterInitialised: [
    { kind: 'clusterInitialised', clusterId: 'x', metadataLevel: 1 },
    { kind: 'clusterInitialised', clusterId: 'x', metadataLevel: 13, bootstrapId: 'b' },
  ],
  brokerRegistered: [
    { kind: 'brokerRegistered', broker },
    {
      kind: 'brokerRegistered',
      broker: {
        ...broker,
        rack: undefined,
        endpoints: [],
        fenced: false,
        shuttingDown: false,
        sessionId: undefined,
        features: [],
      },
    },
  ],
  brokerUnregistered: [{ kind: 'brokerUnregistered', brokerId: 1 as BrokerId, brokerEpoch: 2 as BrokerEpoch }],
  brokerEpochsReserved: [{ kind: 'brokerEpochsReserved', nextBrokerEpoch: 5 as BrokerEpoch }],
  leadershipsRenewed: [{ kind: 'leadershipsRenewed', brokerId: 1 as BrokerId }],
  leadershipsSuspended: [{ kind: 'leadershipsSuspended', brokerId: 1 as BrokerId }],
  leadershipsResumed: [{ kind: 'leadershipsResumed', brokerId: 2 as BrokerId }],
  topicCreated: [record],
  topicDeleted: [{ kind: 'topicDeleted', topicId }],
  partitionSet: [
    { kind: 'partitionSet', topicId, index: 4 as PartitionIndex, state },
    {
      kind: 'partitionSet',
      topicId,
      index: 0 as PartitionIndex,
      state: { ...state, isr: [], eligibleLeaders: [], leader: -1 as BrokerId, recovering: false },
    },
  ],
  partitionReassigning: [
    {
      kind: 'partitionReassigning',
      topicId,
      index: 4 as PartitionIndex,
      state: { ...state, reassignment: { adding: [2] as BrokerId[], removing: [] } },
    },
  ],
  configSet: [
    { ...setting, resource: { type: ConfigResourceType.topic, name: 't' } },
    { ...setting, resource: { type: ConfigResourceType.broker, name: '1' } },
    { ...setting, resource: { type: ConfigResourceType.broker, name: '' } },
    { ...setting, resource: { type: ConfigResourceType.broker, name: '' }, value: undefined },
    { ...setting, resource: { type: ConfigResourceType.topic, name: 't' }, value: '' },
  ],
  producerIdsReserved: [{ kind: 'producerIdsReserved', nextProducerId: 1000 as ProducerId }],
  quotaSet: [
    { kind: 'quotaSet', entity: { user: 'u', clientId: 'c' }, name: 'producer_byte_rate', value: 1024 },
    { kind: 'quotaSet', entity: { user: null, clientId: undefined }, name: 'request_percentage', value: 12.5 },
    { kind: 'quotaSet', entity: { user: undefined, clientId: null }, name: 'request_rate', value: 1e-7 },
    { kind: 'quotaSet', entity: { user: '', clientId: null }, name: 'x', value: undefined },
  ],
  featureLevelSet: [
    { kind: 'featureLevelSet', name: 'metadata.version', level: 2 },
    { kind: 'featureLevelSet', name: 'of.tomorrow', level: 0 },
  ],
  sessionOpened: [{ kind: 'sessionOpened', session }],
  sessionEnded: [
    { kind: 'sessionEnded', sessionId: session.id, reason: 'closed', revision: 20 as Revision },
    { kind: 'sessionEnded', sessionId: session.id, reason: 'expired', revision: 21 as Revision },
  ],
  keySet: [
    { kind: 'keySet', key },
    { kind: 'keySet', key: { ...key, value: new Uint8Array(0), session: undefined } },
  ],
  keyDeleted: [{ kind: 'keyDeleted', path: '/a/ü', revision: 22 as Revision }],
  candidateSet: [
    { kind: 'candidateSet', candidate, revision: 14 as Revision },
    {
      kind: 'candidateSet',
      candidate: { ...candidate, purpose: 'lock', token: 14 as Revision },
      revision: 15 as Revision,
    },
  ],
  candidateResigned: [
    { kind: 'candidateResigned', purpose: 'lock', name: 'l', campaigned: 14 as Revision, revision: 16 as Revision },
  ],
  revisionReached: [{ kind: 'revisionReached', revision: 22 as Revision }],
  aclSet: [
    { kind: 'aclSet', acl, present: true },
    {
      kind: 'aclSet',
      acl: {
        ...acl,
        resourceType: AclResourceType.election,
        pattern: AclPattern.prefixed,
        permission: AclPermission.deny,
      },
      present: false,
    },
  ],
  credentialSet: [
    { kind: 'credentialSet', credential },
    { kind: 'credentialSet', credential: { ...credential, userId: 'id', isPaired: true } },
  ],
  protectionsSet: [
    { kind: 'protectionsSet', protections: { required: [], nodes: [] } },
    {
      kind: 'protectionsSet',
      protections: { required: ['acls'], nodes: [{ nodeId: 0, names: ['acls', 'peer.tls'] }] },
    },
  ],
  credentialDeleted: [{ kind: 'credentialDeleted', user: 'alice', mechanism: ScramMechanism.sha512 }],
  requestDone: [
    { kind: 'requestDone', requestId: 'r', reply: Uint8Array.of(1), group: 9, atMs: 2 ** 41, keptFrom: 2 },
    { kind: 'requestDone', requestId: '', reply: new Uint8Array(0), group: 1, atMs: 0, keptFrom: 1 },
  ],
  schemaStored: [
    {
      kind: 'schemaStored',
      schema: {
        id: 7,
        type: 'AVRO',
        text: `"${'ä'.repeat(300)}"`,
        references: [{ name: 'n', subject: 's', version: 2 }],
        metadata: '{}',
        fingerprint: 'f',
        normalFingerprint: 'n',
        guid: 'g',
      },
    },
  ],
  versionSet: [{ kind: 'versionSet', subject: 's', version: 2, id: 7, deleted: true, revision: 3 }],
  versionsDeleted: [{ kind: 'versionsDeleted', subject: 's', versions: [1, 2], permanent: true, revision: 4 }],
  subjectSettingsSet: [
    { kind: 'subjectSettingsSet', subject: '', settings: { normalize: false, mode: 'IMPORT' }, revision: 5 },
    { kind: 'subjectSettingsSet', subject: 's', settings: { compatibility: 'FULL' }, revision: 6 },
  ],
  archiveSet: [
    {
      kind: 'archiveSet',
      topicId: 'a'.repeat(32) as never,
      partition: 3,
      pointer: {
        isTiered: true,
        manifest: 'm',
        lastEpoch: -1,
        version: 1,
        era: 2,
        startOffset: 3,
        firstOffset: 4,
        endOffset: 5,
        stableOffset: 6,
        completeOffset: 7,
        bytes: 8,
        segments: 9,
        oldestEndOffset: 10,
        oldestMs: 11,
        uploadedAtMs: 12,
      },
    },
  ],
  bucketSet: [
    {
      kind: 'bucketSet',
      bucket: {
        version: 9,
        owner: 'o',
        claim: 7,
        restored: { era: 3, pointId: 2, firstEra: 1 },
        era: 2,
        points: [
          { id: 8, takenAtMs: 1.8e12, snapshot: 's', isComplete: true },
          {
            id: 9,
            takenAtMs: 1,
            snapshot: 't',
            isComplete: true,
            name: 'n',
            provedAtMs: 3,
            readSinceMs: 2,
            heldUntilMs: 4,
            precedesDeletion: true,
            damage: 'd',
          },
        ],
      },
    },
  ],
  topicRestoreSet: [
    {
      kind: 'topicRestoreSet',
      topicId,
      restore: {
        source: {
          pointId: 8,
          takenAtMs: 1.8e12,
          topicId,
          name: 'orders',
          offsets: 2 ** 40,
          withGroups: true,
          skipped: [{ topic: 'orders', partition: 1, startOffset: 2, endOffset: 3 }],
        },
        coordinators: [0, 7],
        partitions: [],
        counts: { offsets: 1, markers: 2, groups: 3, skippedGroups: 4 },
      },
    },
  ],
  topicRestoreAdvanced: (['coordinators', 'partitions'] as const).map((list) => ({
    kind: 'topicRestoreAdvanced',
    topicId,
    list,
    partition: 5,
    counts: { offsets: 1, markers: 2, groups: 3, skippedGroups: 4 },
  })),
  replicationChosen: [{ kind: 'replicationChosen', topicId }],
  topicSealSet: [
    { kind: 'topicSealSet', topicId, seal: { id: 'a', brokerId: 2 as BrokerId } },
    { kind: 'topicSealSet', topicId, seal: undefined },
  ],
  topicLifeSet: [
    {
      kind: 'topicLifeSet',
      topicId,
      life: { id: 'b', originId: 'a', continues: [{ id: 'a', endOffsets: [0], replacedAt: { endOffsets: [0] } }] },
    },
    {
      kind: 'topicLifeSet',
      topicId,
      life: { id: 'b', originId: 'a', continues: [{ id: 'a', endOffsets: [0, Number.MAX_SAFE_INTEGER] }] },
    },
  ],
  linkSet: [
    {
      kind: 'linkSet',
      name: 'old',
      version: 3,
      definition: {
        sourceClusterId: 'c',
        isPaused: true,
        bytesPerSecond: 5,
        settings: new Map([['topics', '']]),
        secrets: Uint8Array.of(1),
      },
    },
  ],
  linkDeleted: [{ kind: 'linkDeleted', name: 'old' }],
  linkNoteSet: ['', undefined].map((value) => ({ kind: 'linkNoteSet', name: 'old', key: 'k', value })),
  topicMirrorSet: [
    { kind: 'topicMirrorSet', topicId, link: 'old', sourceTopicId: topicId, phase: 'stopped', reason: 'r' },
  ],
  mirrorCheckpointSet: [
    {
      kind: 'mirrorCheckpointSet',
      topicId,
      partition: 2,
      checkpoint: {
        sourceEpoch: -1,
        sourceEpochOffset: 1,
        completeAtMs: 2 ** 41,
        completeEndOffset: 3,
        skippedOffsets: 4,
        skippedEndOffset: 5,
      },
    },
  ],
  mirrorEndSet: [
    {
      kind: 'mirrorEndSet',
      topicId,
      partition: 2,
      end: { endOffset: 2 ** 40, sourceEndOffset: -1, abortedTransactions: 3, isSealed: true },
    },
  ],
  originSet: [{ kind: 'originSet', clusterId: 'east' }],
  siteSet: [
    { kind: 'siteSet', site: undefined },
    {
      kind: 'siteSet',
      site: {
        version: 3,
        phase: 'drill',
        era: 2,
        leaderEpoch: 7,
        generation: 2 ** 51,
        other: { clusterId: 'east', addresses: 'a:1', connection: '{}' },
        point: {
          takenAtMs: 2 ** 41,
          isFinal: true,
          generation: -1,
          incomplete: ['orders'],
          isOneNode: true,
          pairProof: 'ab.cd',
        },
      },
    },
  ],
  pointRangesSet: [{ kind: 'pointRangesSet', topicId, ranges: { startOffsets: [0, 1], endOffsets: [0, 2 ** 40] } }],
  pointPageSaved: [{ kind: 'pointPageSaved', index: 1, page: Uint8Array.of(1) }],
  recordsSetAside: [
    {
      kind: 'recordsSetAside',
      range: { topic: 't', partition: 1, startOffset: 2, endOffset: 9, records: 4, nodeId: 5, path: '/p' },
    },
  ],
  leaderEpochsRaised: [{ kind: 'leaderEpochsRaised', leaderEpoch: 30_000 }],
  logsCutBack: [{ kind: 'logsCutBack' }],
  partitionsRemoved: [{ kind: 'partitionsRemoved', topicId, count: 2 }],
  registryReached: [{ kind: 'registryReached', nextId: 8, revision: 6 }],
  generationBegun: [{ kind: 'generationBegun', generation: 2, revision: (2 ** 51) as Revision }],
  checksumReached: [{ kind: 'checksumReached', checksum: 2 ** 48 - 1 }],
  generationReached: [{ kind: 'generationReached', generation: 1, due: 2 }],
};

test.each(
  Object.values(samples)
    .flat()
    .map((sample) => [sample.kind, sample] as const),
)('a record of kind %s is decoded as it was encoded', (_kind, sample) => {
  expect(decodeRecord(encodeRecord(sample))).toEqual(sample);
});

test.each<[string, Uint8Array]>([
  ['end of a session', Uint8Array.of(1, 14, 9, 1, 1, 12, 2, 1, 9, 3, 1, 1)],
  ['resource of an ACL', encodeRecord({ kind: 'aclSet', acl: { ...acl, resourceType: 99 as 2 }, present: true })],
  ['mechanism', encodeRecord({ kind: 'credentialDeleted', user: 'alice', mechanism: 9 as 1 })],
])('a record with an unknown kind of %s is refused as unsupported', (_, bytes) => {
  expect(() => decodeRecord(bytes)).toThrow(expect.objectContaining({ code: 'unsupported' }));
});

test('decoded bytes are copies', () => {
  const bytes = encodeRecord({ kind: 'keySet', key });
  const read = decodeRecord(bytes);

  bytes.fill(0);

  expect(read).toEqual({ kind: 'keySet', key });
});

test('encodings do not share memory, also if one is created during another', () => {
  const names = ['orders', 'payments', 'a'.repeat(100)];
  const records = names.map((name): MetadataRecord => ({ ...record, name }));
  const alone = records.map((one) => [...encodeRecord(one)]);
  const inBetween: Uint8Array[] = [];
  function* slowly(): Generator<MetadataRecord> {
    for (const one of records) {
      inBetween.push(encodeRecord(one));
      yield one;
    }
  }

  const together = encodeRecords(slowly());

  encodeRecords([...records].reverse());
  expect(inBetween.map((bytes) => [...bytes])).toEqual(alone);
  expect(decodeRecords(together)).toEqual(records);
});

test('an encoding after a large or a failed one is complete', () => {
  const large: MetadataRecord = { ...record, name: 'b'.repeat(300_000) };
  const broken = { ...record, name: undefined } as unknown as MetadataRecord;

  expect(decodeRecord(encodeRecord(large))).toEqual(large);
  expect(() => encodeRecords([record, broken])).toThrow();
  expect(decodeRecord(encodeRecord(record))).toEqual(record);
});
