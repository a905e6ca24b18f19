/** The reference of the limits that a user can meet. The comment of each limit in the source is its text. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { filesOf, page, read, root, sentencesOf, table } from './markdown.ts';

/** The names of the limits of each section, by their package. */
const sections: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'Topics and records': {
    'metadata/metadata-core':
      'topicNameCharsMax partitionsPerTopicMax partitionsPerClusterMax leaderEpochMax partitionsPerCommandMax itemsPerCommandMax replicasPerPartitionMax deletedTopicsKept configValueCharsMax',
    'formats/record-batch': 'DECOMPRESSION_LIMITS',
    'broker/log': 'SEGMENT_BYTES_MAX PRODUCERS_MAX COMPACTION_KEYS_MAX RANGES_PER_READER_MAX',
  },
  'Keyed topics': {
    'broker/log': 'KEY_PAGE_RECORDS_MAX KEY_PAGE_BYTES_MAX',
    'broker/services':
      'keyWaitMsMax keyReadsMax keyAppendsPerRequestMax appendedKeysBytesMax appendIdBytesMax deduplicatedRecordsMax',
    'sdk/keys': 'appendBytesMax heldKeyWaitMsMax locatedKeysMax confirmedKeysMax',
  },
  Balancer: {
    'metadata/metadata-core': 'plannedMovesMax reportedLogsMax stuckIntervals diskMarginPercent repairDiskPercent',
  },
  'Leader changes': {
    'broker/partitions': 'stopAwaitsAllMsMax stopAwaitsAnyMsMax setAsideFilesMax unconfirmedKeptMs',
    'broker/services': 'electionWaitMsMax diskCalmTimeoutsMax',
  },
  Schemas: {
    'formats/schema-formats':
      'schemaLengthMax referencedLengthMax referencesMax nestingDepthMax protobufDepthMax walkDepthMax walkStepsMax nameLengthMax',
  },
  'Cluster files': { 'programs/apply': 'clusterFileBytesMax clusterFileValuesMax applyRetryMsMax' },
  Requests: {
    'broker/kafka-listener': 'plainRequestBytesMax fetchSessionPartitionsMax',
    'broker/services': 'produceWaitMsMax fetchWaitMsMax adminWaitMsMax deletionWaitMsMax autoCreateTopicsPerRequestMax',
    'broker/partitions': 'parkedRequestsMax',
    'formats/kafka-protocol': 'stringBytesMax requestElementsMax requestElementsPerPartition',
    'programs/node': 'grpcMessageBytesMax grpcStreamsPerConnectionMax',
    'metadata/metadata-service': 'commandsInFlightMax leaderWaitMsMax',
  },
  Connections: {
    'broker/admission': 'connectionsShare',
    'broker/kafka-listener':
      'requestsInFlightPerConnectionMax frameSilenceMsMax frameBytesPerSecondMin frameSilenceMsPressed frameBytesPerSecondPressed answerStallMsMax',
    'programs/node': 'brokersPerHostMax listenersPerProtocolMax httpConnectionsMax',
    'foundation/platform-node': 'tlsHandshakeMsMax tlsHandshakesMax',
  },
  HTTP: {
    'sdk/http-guards': 'httpBodyBytesMax httpBodiesBytesMax httpTurnMsMax',
    'programs/http':
      'httpParsedBytesMax httpPagesAtOnceMax httpRecordsMax traceBytesPerRequestMax httpReadBytesMax httpRecordsMsMax httpReadersMax httpReadersPerCallerMax httpPartitionsMax httpBatchBytesMax browseRecordsMax browseDecodedCharsMax configsPerRequestMax filterConditionsMax convertedBytesMax convertedDepthMax coordinationListMax lagGroupsMax searchedGroupsMax loginSessionMsMax loginSessionsMax loginSessionsPerUserMax',
    'programs/node':
      'httpRequestsMax mountedStreamMsMax httpHeapShare httpHeapBytesMin httpHeapBytesMax httpUnsentShare httpSilenceMsMax registryChecksAtOnceMax',
  },
  'Live readers': {
    'programs/node': 'liveReadersMax liveStartsAtOnceMax',
    'programs/http':
      'liveReadersPerTokenMax liveTopicsMax liveCallersMax liveQueueBytesMax liveUnsentBytesMax liveLagBytesMax liveStallMsMax liveKeyBytesMax keyTokenMsMax',
  },
  Logins: {
    'broker/kafka-listener': 'loginMsMax requestsBeforeLoginMax',
    'broker/login':
      'credentialCharsMax pendingLoginsPerHostMax freeLoginFailuresMax loginDelayMsMax auditEventsPerSecondMax auditRepeatMs',
    'broker/services': 'passwordCharsMax',
    'metadata/metadata-core': 'credentialsMax credentialUserCharsMax scramSaltBytesMin scramSaltBytesMax',
    'programs/node': 'tokenKeysAgeMsMax tokenGroupsBytesMax',
  },
  ACLs: { 'metadata/metadata-core': 'aclsMax aclTextCharsMax aclFiltersPerCommandMax' },
  Memory: {
    'programs/node': 'grantedMemoryShare heapMemoryFactor',
    'broker/broker':
      'requestMemoryShare uploadWindowMemoryShare responseMemoryShare tailCacheMemoryShare writeQueueMemoryShare coordinationMemoryShare',
    'broker/admission': 'frameShareOfMemory arrivalShareOfMemory',
    'metadata/metadata-core':
      'metadataHeapShare metadataKindReservedBytes nodeHeapBytes partitionStateHeapBytes partitionLogHeapBytes',
  },
  'Tiered storage and backup': {
    'metadata/metadata-core': 'deletionPointsMax namedPointsMax',
    'broker/tiers':
      'requestAttemptsMax throttledMsMax restoreOutageMsMax cachedDocumentBytesMax chunkBytesMax chunksAheadMax uploadedSegmentsMax uploadingPartitionsMax holdMsMax deletionDelayMsMax olderPointsMax provedChunkBytesMin restoreChecksMax restoredRecordsKeptMsMin undoPointHoldMsMin undoPointProblemMsMax',
  },
  Mirroring: {
    'metadata/metadata-core': 'linksMax linkBytesMax',
    'broker/kafka-source': 'responseBytesMax configCharsMax',
    'broker/mirror':
      'fetchBytesMax compactedLagMsMin noticesPerKindMax registryRefusalsMax registryPauseMsMax forcedSyncMsMax configCheckMsMax sourceStartMsMax',
  },
  Standby: {
    'broker/standby':
      'pointIntervalMs pointHoldMsMax closedMsMax switchAgeMsMax exchangeMsMax readBytesMax pageBytesMax setAsideListedMax',
  },
  'Topic uses and restores': {
    'metadata/metadata-core': 'continuedLivesMax',
    'broker/services': 'declaredUsesMax declaredNameCharsMax',
  },
  'Queues and schedules': {
    'broker/services':
      'queueHeapShare deliveryBytesMax delayMsMax deadLetterBytesMax queueStoreWaitMsMax queuesMeasuredMax schedulesMax scheduleRunsPerSecondMax schedulesOfTopicShare scheduleRecordBytesMax scheduleIntervalMsMin missedRunsCountedMax scheduleClockStepMsMax customIdBytesMax jobValueCharsMax openTransactionWaitMs workerNameCharsMax',
    'broker/queue-core':
      'unfinishedRecordsMin deadMemoryShare deadRecordsMin keysMax dyingRecordsMax reasonBytesMax stackCharsMax failuresPerRecordMax earlierErrorCharsMax reclaimMs readAheadMemoryShare movesPerJobMax movesMemoryShare gapsMax endedIdsMax takenIdsMax takenIdsMemoryShare takenIdsMin historyBytesMax keptProgress historyMemoryShare checkpointsBytes keyWindowsMax',
    'broker/coordinators': 'shareTopicsMax shareMemberCharsMax sharePagesShare',
    'broker/kafka-listener': 'shareSessionsMax sharePartitionsPerSessionMax shareWaitMsMax',
    'sdk/admin': 'listedJobBytesMax',
    'sdk/queue': 'prefetchedJobsMax unconfirmedCharsMax unbegunMsMax timeLimitMarginMs activeJobsMax addMsDefault',
  },
  Outbox: { 'sdk/client': 'batchRowsMax batchBytesMax stepMsMax retrySeconds firstContactMsMax drainMsMax' },
  'Consumer groups': {
    'broker/coordinators':
      'groupIdCharsMax groupMembersMax groupBytesMax subscribedCharsMax expressionCharsMax expressionWorkMax groupGrowthFactorMax groupLoadFactorMax',
    'broker/services': 'groupHeapShare',
    'metadata/metadata-core': 'configuredGroupsMax',
  },
  Transactions: {
    'broker/coordinators': 'transactionalIdCharsMax pooledIdExpirationMs evictionIdleMsMin',
    'broker/services': 'transactionHeapShare',
  },
  'Schema registry': {
    'metadata/metadata-core': 'subjectCharsMax versionsPerSubjectMax registryBytesMax registryHeapShare',
    'broker/registry': 'referencedSchemasMax checkedSchemaCharsMax',
    'broker/services': 'schemasPerBatchMax',
    'programs/node': 'schemaJobMsMax schemaJobHeapBytesMax',
  },
  Coordination: {
    'metadata/metadata-core':
      'keyPathCharsMax keyValueBytesMax keysMax childrenMax keyBytesMax conditionsPerTransactionMax operationsPerTransactionMax transactionBytesMax transactionReplyBytesMax sessionsMax sessionTimeoutMsMin sessionTimeoutMsMax holdingsPerSessionMax electionNameCharsMax candidateValueBytesMax candidatesPerElectionMax candidatesMax',
    'metadata/metadata-service': 'watchesMax watchHistoryRevisionsMax',
    'broker/grpc-listener': 'watchPartsMax',
  },
  Connect: {
    'connect/connect-worker':
      'connectorNameCharsMax connectorConfigBytesMax connectorTasksMax sourceQueueBytesMax sinkPrefetchBytes sinkBatchBytesMax crashLoopCrashesMin crashMemoryMs topicOriginsMax mergedBytesMax postponedMsMax rememberedSkipsMax missedWarningMs taskStopMsMax sinkCallMsMax checkMsMax scrubbedCharsMin activeTopicsMax statusWarningsMax listedDifferencesMax',
  },
  'Cluster, quotas and metrics': {
    'metadata/raft-core': 'membersMax',
    'metadata/raft-node': 'initialVotersMax',
    'metadata/metadata-core': 'quotaEntitiesMax',
    'broker/admission': 'quotaClientIdCharsMax throttleMsMax',
    'broker/services': 'groupLagPartitionsMax historyStepMs historySamplesMax historySeriesMax',
    'foundation/base': 'metricSeriesMax',
    'foundation/platform-node': 'logWaitingBytesMax',
  },
  'Connectors for files, S3 and HTTP': {
    'connect/connectors': 'fileRecordBytesMax s3SilenceMsMax httpSinkBodyBytesMax searchIdBytesMax retryAfterMsMax',
  },
  'SDKs and tests': {
    'sdk/client': 'callsPerConnectionMax sharedCallsPerPartMax partsBeforeWarningMax closeStepMsMin',
    'sdk/client-core': 'sharedInFlightBytesMax spanLinksMax instanceMembersMax deadLetterBytesMax',
    'sdk/producer': 'idempotentInFlightMax pooledTransactionsMax commitVisibilityMsMax closeTimeoutMsDefault',
    'sdk/streams':
      'eventTimeMsMax windowKeyBytesMax windowsPerRecordMax uncommittedEntriesMax deletionsKeptMs leadRecordsMax repartitionLagMax sortedLeadRecordsMax heldRecordsMax heldVersionsMsMax heldCallsFactorMax',
    'sdk/consumer': 'fetchBytesMax unitsOpenMax leaveTimeoutMsMax lastRecordsMax',
    'programs/node': 'clusterNodesMax clusterBrokersMax virtualBrokersMax virtualSettleMsMax',
  },
};

export async function limitsDocument(): Promise<string> {
  const parts: string[] = [];
  for (const [title, homes] of Object.entries(sections)) {
    const rows = Object.entries(homes).flatMap(([home, names]) => names.split(' ').map((name) => rowOf(home, name)));
    parts.push(`## ${title}`, table(['limit', 'value', 'meaning'], await Promise.all(rows)));
  }
  return page(
    'Limits',
    'These limits are fixed. The limits that you can change are [settings](settings.md), [topic configs](topic-configs.md) or [options of the SDKs](sdk.md). For those that fill up over time, `ottla_limit_used_ratio` shows the used share, and `ottla doctor` warns at 80%. Internal bounds are documented in the `limits.ts` of their package.',
    ...parts,
  );
}

async function rowOf(home: string, name: string): Promise<string[]> {
  const declared = new RegExp(`(/\\*\\*(?:(?!\\*/).)*\\*/)\\s*export const ${name}\\b`, 's');
  for (const path of filesOf(`packages/${home}/src/limits*`, `packages/${home}/src/*/limits.ts`)) {
    const comment = declared.exec(read(path))?.[1];
    if (comment === undefined) continue;
    const limits = (await import(pathToFileURL(join(root, path)).href)) as Record<string, unknown>;
    return [`\`${name}\``, shown(name, limits[name]), sentencesOf(comment)];
  }
  throw new Error(`packages/${home} has no limit ${name} with a comment; correct scripts/documents/limits.ts`);
}

function shown(name: string, value: unknown): string {
  if (typeof value !== 'number')
    return Object.entries(value as object)
      .map(([part, number]) => `${part}: ${shown(part, number)}`)
      .join(', ');
  if (value < 1) return `${Number((value * 100).toFixed(1))} %`;
  if (/bytes/i.test(name) && value % 2 ** 20 === 0) return `${value / 2 ** 20} MiB`;
  if (/bytes/i.test(name) && value % 2 ** 10 === 0) return `${value / 2 ** 10} KiB`;
  return value.toLocaleString('en-US');
}
