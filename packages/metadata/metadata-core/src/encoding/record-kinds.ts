/** The format of each record kind: its number and its fields. Numbers and tags are never reused. */

import type { BrokerEpoch, BrokerId, LeaderEpoch, PartitionIndex, ProducerId, TopicId } from '@ottla/base';
import type { FeatureRange } from '../features/feature.ts';
import type { BrokerEndpoint } from '../state/broker.ts';
import { type ConfigResource, ConfigResourceType } from '../state/config-resource.ts';
import type { PartitionState, Reassignment } from '../state/partition.ts';
import type { QuotaEntity, QuotaPart } from '../state/quota-entity.ts';
import { archiveFormats } from './archive-kinds.ts';
import { readComparison, writeComparison } from './comparison-fields.ts';
import { coordinationFormats, readSession } from './coordination-kinds.ts';
import { type FieldReader, FieldWriter } from './fields.ts';
import { mirrorFormats } from './mirror-kinds.ts';
import type { RecordFormats, RecordKind } from './record-format.ts';
import { RecordFormatError } from './record-format-error.ts';
import { registryFormats } from './registry-kinds.ts';
import { restorationFormats } from './restoration-kinds.ts';
import { securityFormats } from './security-kinds.ts';
import { standbyFormats } from './standby-kinds.ts';
import { topicRestoreFormats } from './topic-restore-kinds.ts';

const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

// Positions in these lists are stored.
const origins = [undefined, 'hand', 'repair', 'disk', 'rack', 'topic', 'bytes', 'growth'] as const;
const replicationSources = [undefined, 'default', 'chosen'] as const;

export const recordFormats: RecordFormats<RecordKind> = {
  ...coordinationFormats,
  ...securityFormats,
  ...restorationFormats,
  ...registryFormats,
  ...archiveFormats,
  ...topicRestoreFormats,
  ...mirrorFormats,
  ...standbyFormats,
  clusterInitialised: {
    number: 1,
    write({ clusterId, metadataLevel, bootstrapId, balancesByDefault = false, replacesVotersByDefault }, fields) {
      fields.text(1, clusterId).number(2, metadataLevel).flag(3, balancesByDefault);
      if (replacesVotersByDefault) fields.flag(4, true);
      fields.text(5, bootstrapId ?? '');
    },
    read: (fields) => ({
      kind: 'clusterInitialised',
      clusterId: fields.text(1),
      metadataLevel: fields.number(2),
      ...(fields.flag(3) ? { balancesByDefault: true } : {}),
      ...(fields.flag(4) ? { replacesVotersByDefault: true } : {}),
      ...(fields.text(5) && { bootstrapId: fields.text(5) }),
    }),
  },
  brokerRegistered: {
    number: 2,
    write({ broker }, fields) {
      fields.number(1, broker.id).number(2, broker.epoch).text(3, broker.incarnationId).optionalText(4, broker.rack);
      fields.flag(5, broker.fenced).flag(6, broker.shuttingDown);
      for (const endpoint of broker.endpoints) fields.nested(7, endpointFields(endpoint));
      fields.number(8, broker.sessionId ?? 0);
      for (const feature of broker.features) fields.nested(9, featureFields(feature));
      if (broker.hostId !== undefined) fields.orNone(10, broker.hostId);
      if (broker.mark !== undefined) fields.orNone(11, broker.mark.brokerEpoch).number(12, broker.mark.count);
    },
    read: (fields) => ({
      kind: 'brokerRegistered',
      broker: {
        id: fields.number(1) as BrokerId,
        epoch: fields.number(2) as BrokerEpoch,
        incarnationId: fields.text(3),
        rack: fields.optionalText(4),
        fenced: fields.flag(5),
        shuttingDown: fields.flag(6),
        endpoints: fields.nested(7).map(readEndpoint),
        sessionId: readSession(fields, 8),
        features: fields.nested(9).map(readFeature),
        ...(fields.orNone(10) < 0 ? {} : { hostId: fields.orNone(10) as BrokerId }),
        ...(fields.orNone(11) < 0
          ? {}
          : { mark: { brokerEpoch: fields.orNone(11) as BrokerEpoch, count: fields.number(12) } }),
      },
    }),
  },
  brokerUnregistered: {
    number: 3,
    write: (record, fields) => void fields.number(1, record.brokerId).number(2, record.brokerEpoch),
    read: (fields) => ({
      kind: 'brokerUnregistered',
      brokerId: fields.number(1) as BrokerId,
      brokerEpoch: fields.number(2) as BrokerEpoch,
    }),
  },
  brokerEpochsReserved: {
    number: 10,
    write: (record, fields) => void fields.number(1, record.nextBrokerEpoch),
    read: (fields) => ({ kind: 'brokerEpochsReserved', nextBrokerEpoch: fields.number(1) as BrokerEpoch }),
  },
  leadershipsRenewed: {
    number: 4,
    write: (record, fields) => void fields.number(1, record.brokerId),
    read: (fields) => ({ kind: 'leadershipsRenewed', brokerId: fields.number(1) as BrokerId }),
  },
  leadershipsSuspended: {
    number: 23,
    write: (record, fields) => void fields.number(1, record.brokerId),
    read: (fields) => ({ kind: 'leadershipsSuspended', brokerId: fields.number(1) as BrokerId }),
  },
  leadershipsResumed: {
    number: 24,
    write: (record, fields) => void fields.number(1, record.brokerId),
    read: (fields) => ({ kind: 'leadershipsResumed', brokerId: fields.number(1) as BrokerId }),
  },
  topicCreated: {
    number: 5,
    write({ topicId, name, replicationSource }, fields) {
      fields.text(1, topicId).text(2, name);
      if (replicationSource !== undefined) fields.number(3, replicationSources.indexOf(replicationSource));
    },
    read(fields) {
      const replicationSource = replicationSources[fields.number(3)];
      const topicId = fields.text(1) as TopicId;
      return { kind: 'topicCreated', topicId, name: fields.text(2), ...(replicationSource && { replicationSource }) };
    },
  },
  replicationChosen: {
    number: 124,
    write: (record, fields) => void fields.text(1, record.topicId),
    read: (fields) => ({ kind: 'replicationChosen', topicId: fields.text(1) as TopicId }),
  },
  topicDeleted: {
    number: 6,
    write: (record, fields) => void fields.text(1, record.topicId).text(2, record.name ?? ''),
    read: (fields) => ({
      kind: 'topicDeleted',
      topicId: fields.text(1) as TopicId,
      ...(fields.text(2) !== '' && { name: fields.text(2) }),
    }),
  },
  partitionSet: {
    number: 7,
    write: (record, fields) => writePartition(fields.text(1, record.topicId).number(2, record.index), record.state),
    read: (fields) => ({
      kind: 'partitionSet',
      topicId: fields.text(1) as TopicId,
      index: fields.number(2) as PartitionIndex,
      state: readPartition(fields),
    }),
  },
  partitionReassigning: {
    number: 28,
    write({ topicId, index, state }, fields) {
      writePartition(fields.text(1, topicId).number(2, index), state);
      fields.numbers(10, state.reassignment?.adding ?? []).numbers(11, state.reassignment?.removing ?? []);
      fields.number(13, origins.indexOf(state.reassignment?.origin));
    },
    read: (fields) => ({
      kind: 'partitionReassigning',
      topicId: fields.text(1) as TopicId,
      index: fields.number(2) as PartitionIndex,
      state: {
        ...readPartition(fields),
        reassignment: readReassignment(fields),
      },
    }),
  },
  configSet: {
    number: 8,
    write({ resource, name, value }, fields) {
      fields.number(1, resource.type).text(2, resource.name).text(3, name).optionalText(4, value);
    },
    read: (fields) => ({
      kind: 'configSet',
      resource: readResource(fields),
      name: fields.text(3),
      value: fields.optionalText(4),
    }),
  },
  producerIdsReserved: {
    number: 9,
    write: (record, fields) => void fields.number(1, record.nextProducerId),
    read: (fields) => ({ kind: 'producerIdsReserved', nextProducerId: fields.number(1) as ProducerId }),
  },
  featureLevelSet: {
    number: 12,
    write: (record, fields) =>
      void fields
        .text(1, record.name)
        .number(2, record.level)
        .text(3, record.bootstrapId ?? ''),
    read: (fields) => ({
      kind: 'featureLevelSet',
      name: fields.text(1),
      level: fields.number(2),
      ...(fields.text(3) && { bootstrapId: fields.text(3) }),
    }),
  },
  quotaSet: {
    number: 11,
    write({ entity, name, value }, fields) {
      writeQuotaPart(fields, quotaTags.user, entity.user);
      writeQuotaPart(fields, quotaTags.clientId, entity.clientId);
      fields.text(5, name).optionalText(6, value === undefined ? undefined : String(value));
    },
    read: (fields) => ({
      kind: 'quotaSet',
      entity: readQuotaEntity(fields),
      name: fields.text(5),
      value: readQuotaValue(fields),
    }),
  },
};

/** Each part of an entity has two fields: a flag for the default, and the name. */
const quotaTags = { user: { isDefault: 1, name: 2 }, clientId: { isDefault: 3, name: 4 } } as const;
type QuotaTags = (typeof quotaTags)[keyof typeof quotaTags];

function writeQuotaPart(fields: FieldWriter, tags: QuotaTags, part: QuotaPart): void {
  fields.flag(tags.isDefault, part === null).optionalText(tags.name, part ?? undefined);
}

function readQuotaPart(fields: FieldReader, tags: QuotaTags): QuotaPart {
  return fields.flag(tags.isDefault) ? null : fields.optionalText(tags.name);
}

function readQuotaEntity(fields: FieldReader): QuotaEntity {
  return { user: readQuotaPart(fields, quotaTags.user), clientId: readQuotaPart(fields, quotaTags.clientId) };
}

/** A number, stored as its shortest decimal string, which parses to the same number. */
function readQuotaValue(fields: FieldReader): number | undefined {
  const text = fields.optionalText(6);
  if (text === undefined) return undefined;
  const value = Number(text);
  if (text.trim() === '' || !Number.isFinite(value))
    throw new RecordFormatError('damaged', 'A quota in a metadata record is not a number.');
  return value;
}

function endpointFields(endpoint: BrokerEndpoint): FieldWriter {
  return new FieldWriter()
    .text(1, endpoint.name)
    .text(2, endpoint.host)
    .number(3, endpoint.port)
    .number(4, securityProtocols.indexOf(endpoint.securityProtocol));
}

function readEndpoint(fields: FieldReader): BrokerEndpoint {
  const securityProtocol = securityProtocols[fields.number(4)];
  if (securityProtocol === undefined)
    throw new RecordFormatError(
      'unsupported',
      'A broker endpoint has a security protocol that this version does not support.',
    );
  return { name: fields.text(1), host: fields.text(2), port: fields.number(3), securityProtocol };
}

function featureFields({ name, min, max }: FeatureRange): FieldWriter {
  return new FieldWriter().text(1, name).number(2, min).number(3, max);
}

function readFeature(fields: FieldReader): FeatureRange {
  return { name: fields.text(1), min: fields.number(2), max: fields.number(3) };
}

function writePartition(fields: FieldWriter, state: PartitionState): void {
  fields.numbers(3, state.replicas).numbers(4, state.isr).numbers(5, state.eligibleLeaders).orNone(6, state.leader);
  fields.number(7, state.leaderEpoch).number(8, state.partitionEpoch).flag(9, state.recovering);
  fields.flag(12, state.placedByHand === true).flag(14, state.electsPreferred === true);
  if (state.successor !== undefined) fields.numbers(22, [state.successor]);
  writeComparison(fields, state);
}

function readPartition(fields: FieldReader): PartitionState {
  // `slice` returns arrays without spare capacity, because there may be a million partitions. If all replicas are in
  // sync, both fields use the same array.
  const replicas = fields.numbers(3).slice() as BrokerId[];
  const isr = fields.numbers(4).slice() as BrokerId[];
  const [successor] = fields.numbers(22) as BrokerId[];
  const isWhole = isr.length === replicas.length && isr.every((id, index) => id === replicas[index]);
  return {
    replicas,
    isr: isWhole ? replicas : isr,
    eligibleLeaders: fields.numbers(5) as BrokerId[],
    leader: fields.orNone(6) as BrokerId,
    leaderEpoch: fields.number(7) as LeaderEpoch,
    partitionEpoch: fields.number(8),
    recovering: fields.flag(9),
    ...(fields.flag(12) ? { placedByHand: true } : {}),
    ...(fields.flag(14) ? { electsPreferred: true } : {}),
    ...(successor === undefined ? {} : { successor }),
    ...readComparison(fields),
  };
}

function readReassignment(fields: FieldReader): Reassignment {
  const origin = origins[fields.number(13)];
  const [adding, removing] = [fields.numbers(10) as BrokerId[], fields.numbers(11) as BrokerId[]];
  return { adding, removing, ...(origin && { origin }) };
}

function readResource(fields: FieldReader): ConfigResource {
  const written = fields.number(1);
  const type = Object.values(ConfigResourceType).find((known) => known === written);
  if (type === undefined)
    throw new RecordFormatError(
      'unsupported',
      'A config record is about a kind of resource that this version does not support.',
    );
  return { type, name: fields.text(2) };
}
