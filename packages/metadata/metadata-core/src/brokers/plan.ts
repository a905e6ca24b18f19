/** Plans registrations and state changes of brokers, with the leader elections that follow from them. */
import { type BrokerEpoch, ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { cordonedLogDirs } from '../configs/cordon-config.ts';
import { registeredSettings } from '../configs/election-settings.ts';
import { supportedFeatures } from '../features/feature.ts';
import { levelProblem } from '../features/levels.ts';
import { configOf, type MetadataImage } from '../image.ts';
import { electionsPerCommandMax } from '../limits.ts';
import { electionRecords, eligibilityRecords, type IncompleteBroker } from '../partitions/elect.ts';
import { accepted, type Plan, type PlanContext, unchanged } from '../plan-context.ts';
import type { MetadataRecord } from '../record.ts';
import { replay, replayAll } from '../replay.ts';
import { type BrokerRegistration, isActive, isBehindMark } from '../state/broker.ts';
import { ConfigResourceType } from '../state/config-resource.ts';
import { sessionGone } from '../state/session.ts';
import type { RegisterBroker, RegisterBrokerReply, ReportMark, SetBrokerState, UnregisterBroker } from './commands.ts';
import { inheritedConfigs } from './host-configs.ts';
import { registrationProblem } from './registration-problem.ts';

export function planRegisterBroker(
  image: MetadataImage,
  command: RegisterBroker,
  context: PlanContext,
): Plan<RegisterBrokerReply> {
  const problem = registrationProblem(image, command);
  if (problem !== undefined) return { records: [], reply: { outcome: problem, brokerEpoch: -1 as BrokerEpoch } };
  const { sessionId, hostId = command.brokerId, features = supportedFeatures } = command;
  const before = image.brokers.get(command.brokerId);
  const again = before?.incarnationId === command.incarnationId && before.sessionId === sessionId;
  const broker: BrokerRegistration = {
    id: command.brokerId,
    epoch: again ? before.epoch : image.nextBrokerEpoch,
    incarnationId: command.incarnationId,
    endpoints: command.endpoints,
    rack: command.rack,
    ...(hostId === command.brokerId ? {} : { hostId }),
    fenced: command.fenced,
    shuttingDown: false,
    sessionId,
    features,
    ...(before?.mark === undefined ? {} : { mark: before.mark }),
  };
  const hasRestarted = before?.incarnationId !== command.incarnationId;
  const isCrashed = hasRestarted && command.stoppedCleanly !== true;
  const isOlderCopy = hasRestarted && command.mark !== undefined && isBehindMark(command.mark, before?.mark);
  const afterCrash = isCrashed ? 'unsynced' : 'none';
  const incomplete = {
    brokerId: broker.id,
    topics: isOlderCopy ? 'all' : afterCrash,
    missingLogs: command.missingLogs,
    flushPolicy: registeredSettings(image, broker.id).texts.get('log.flush.policy') ?? command.flushPolicy,
    hasRestarted,
  } as const;
  const records = registrationRecords(image, broker, { context, again, incomplete });
  return {
    records: [...records, ...eligibilityRecords(image, records, context)],
    reply: { outcome: success, brokerEpoch: broker.epoch },
  };
}

/**
 * After a restart of its process, the broker leads in new leader epochs, because data that was only in memory is lost. A fenced broker
 * keeps leaderships if there are too many elections for one command, and may be active again before the next one.
 */
function registrationRecords(
  image: MetadataImage,
  broker: BrokerRegistration,
  options: { readonly context: PlanContext; readonly again: boolean; readonly incomplete: IncompleteBroker },
): MetadataRecord[] {
  const { context, again, incomplete } = options;
  const registered: MetadataRecord = { kind: 'brokerRegistered', broker };
  const mayKeepLeading = isActive(broker) || image.partitionCount > electionsPerCommandMax;
  const renewed: MetadataRecord[] =
    !again && mayKeepLeading && leadsAnything(image, broker)
      ? [{ kind: 'leadershipsRenewed', brokerId: broker.id }]
      : [];
  const records = [registered, ...inheritedConfigs(image, broker), ...renewed];
  const isComplete = incomplete.hasRestarted !== true && incomplete.missingLogs === undefined;
  return [...records, ...electionRecords(replayAll(image, records), context, isComplete ? undefined : incomplete)];
}

function leadsAnything(image: MetadataImage, broker: BrokerRegistration): boolean {
  for (const topic of image.topics.values())
    if (topic.partitions.some((partition) => partition.leader === broker.id)) return true;
  return false;
}

/** Unregisters and uncordons a broker. Its replicas stop being eligible leaders, because it may return with an empty disk. */
export function planUnregisterBroker(image: MetadataImage, command: UnregisterBroker, context: PlanContext): Plan {
  const broker = image.brokers.get(command.brokerId);
  if (broker === undefined) return unchanged(notRegistered(command.brokerId));
  const record: MetadataRecord = { kind: 'brokerUnregistered', brokerId: broker.id, brokerEpoch: broker.epoch };
  const elections = electionRecords(replay(image, record), context, { brokerId: broker.id, topics: 'all' });
  return accepted([record, ...elections, ...uncordoned(image, broker)]);
}

/** The record that lets a broker with this id get new replicas again, if it is cordoned. */
export function uncordoned(image: MetadataImage, { id }: BrokerRegistration): MetadataRecord[] {
  const { name } = cordonedLogDirs;
  const resource = { type: ConfigResourceType.broker, name: String(id) };
  return configOf(image, resource).has(name) ? [{ kind: 'configSet', resource, name, value: undefined }] : [];
}

export function planSetBrokerState(image: MetadataImage, command: SetBrokerState, context: PlanContext): Plan {
  const before = image.brokers.get(command.brokerId);
  if (before === undefined) return unchanged(notRegistered(command.brokerId));
  if (before.epoch !== command.brokerEpoch) return unchanged(outcome(ErrorCode.STALE_BROKER_EPOCH));
  const { fenced, shuttingDown } = command;
  const { sessionId } = before;
  if (!fenced && sessionId !== undefined && !image.coordination.sessions.has(sessionId))
    return unchanged(sessionGone(sessionId));
  if (before.fenced === fenced && before.shuttingDown === shuttingDown) return unchanged(success);
  const record: MetadataRecord = { kind: 'brokerRegistered', broker: { ...before, fenced, shuttingDown } };
  return accepted([record, ...electionRecords(replay(image, record), context)]);
}

export function planReportMark(image: MetadataImage, { brokerId, mark }: ReportMark): Plan {
  const problem = levelProblem(image, 'directoryMarks');
  if (problem !== undefined) return unchanged(problem);
  const before = image.brokers.get(brokerId);
  if (before === undefined) return unchanged(notRegistered(brokerId));
  if (before.epoch !== mark.brokerEpoch) return unchanged(outcome(ErrorCode.STALE_BROKER_EPOCH));
  // A report that has timed out may arrive after the next one.
  if (mark.count < 0 || isBehindMark(mark, before.mark)) return unchanged(success);
  return accepted([{ kind: 'brokerRegistered', broker: { ...before, mark } }]);
}

function notRegistered(id: number): ProtocolOutcome {
  return outcome(ErrorCode.BROKER_ID_NOT_REGISTERED, `No broker ${id} is registered.`);
}
