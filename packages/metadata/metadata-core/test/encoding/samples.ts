import type { BrokerEpoch, BrokerId, LeaderEpoch, PartitionIndex, ProducerId, TopicId } from '@ottla/base';
import {
  type Acl,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResourceType,
  type Candidate,
  ConfigResourceType,
  type KeyState,
  type MetadataRecord,
  type PartitionState,
  type Revision,
  ScramMechanism,
  type SessionId,
} from '../../src/index.ts';

const topicId = 'b1' as TopicId;
const endpoint = { name: 'kafka', host: 'h', port: 9092, securityProtocol: 'SASL_SSL' } as const;
const broker = {
  id: 3 as BrokerId,
  epoch: 9 as BrokerEpoch,
  incarnationId: 'c1',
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
const fullState: PartitionState = {
  ...state,
  placedByHand: true,
  electsPreferred: true,
  successor: 0 as BrokerId,
  formerMembers: [{ brokerId: 3 as BrokerId, leaderEpoch: 5 }],
  uncleanEpoch: 6,
  uncutReplicas: [4 as BrokerId],
  comparison: {
    awaitsAbsent: true,
    logs: [
      {
        brokerId: 1 as BrokerId,
        brokerEpoch: 2 as BrokerEpoch,
        endOffset: 30,
        highWatermark: 20,
        isDamaged: true,
        epochs: [{ leaderEpoch: 4, startOffset: 10 }],
      },
    ],
  },
};
const session = { id: 12 as SessionId, owner: 'User:größe', timeoutMs: 9_000 };
export const key: KeyState = {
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
export const acl: Acl = {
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

/** Samples of every record kind, with every optional field. A kind without a sample does not compile. */
export const samples: {
  readonly [Kind in MetadataRecord['kind']]: readonly Extract<MetadataRecord, { kind: Kind }>[];
} = {
  clusterInitialised: [
    { kind: 'clusterInitialised', clusterId: 'x', metadataLevel: 1 },
    { kind: 'clusterInitialised', clusterId: 'x', metadataLevel: 13, bootstrapId: 'b', balancesByDefault: true },
    { kind: 'clusterInitialised', clusterId: 'x', metadataLevel: 13, replacesVotersByDefault: true },
  ],
  brokerRegistered: [
    { kind: 'brokerRegistered', broker },
    {
      kind: 'brokerRegistered',
      broker: {
        ...broker,
        shuttingDown: false,
        hostId: 0 as BrokerId,
        mark: { brokerEpoch: 0 as BrokerEpoch, count: 5 },
      },
    },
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
  topicCreated: [
    { kind: 'topicCreated', topicId, name: 'orders' },
    ...(['default', 'chosen'] as const).map((replicationSource) => ({
      kind: 'topicCreated' as const,
      topicId,
      name: 'a',
      replicationSource,
    })),
  ],
  topicDeleted: [
    { kind: 'topicDeleted', topicId },
    { kind: 'topicDeleted', topicId, name: 'orders' },
  ],
  partitionSet: [
    { kind: 'partitionSet', topicId, index: 4 as PartitionIndex, state },
    { kind: 'partitionSet', topicId, index: 4 as PartitionIndex, state: fullState },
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
    {
      kind: 'partitionReassigning',
      topicId,
      index: 4 as PartitionIndex,
      state: {
        ...fullState,
        reassignment: { adding: [2] as BrokerId[], removing: [1] as BrokerId[], origin: 'growth' },
      },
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
    { kind: 'featureLevelSet', name: 'of.tomorrow', level: 0, bootstrapId: 'b' },
  ],
  sessionOpened: [
    { kind: 'sessionOpened', session },
    { kind: 'sessionOpened', session: { ...session, user: 'alice' } },
  ],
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
        text: `"${'ä'.repeat(70)}"`,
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
    {
      kind: 'subjectSettingsSet',
      subject: 's',
      settings: { compatibility: 'FULL', compatibilityPolicy: 'STRICT', validateNewSchemas: true },
      revision: 6,
    },
  ],
  archiveSet: [
    {
      kind: 'archiveSet',
      topicId,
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
      partitions: [1],
      counts: { offsets: 1, markers: 2, groups: 3, skippedGroups: 4 },
      replaced: { topicId, endOffsets: [5] },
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
        pointSerial: 4,
        seen: { serial: 5, generation: 6 },
        other: { clusterId: 'east', addresses: 'a:1', connection: '{}' },
        point: {
          takenAtMs: 2 ** 41,
          isFinal: true,
          generation: 8,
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
