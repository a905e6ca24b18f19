/** For each of our options, the names that it has in KafkaJS, Kafka's Java client, BullMQ, pg-boss, etcd or another client of Ottla. */
export const otherOptionNames: Readonly<Partial<Record<string, readonly string[]>>> = {
  // Connections
  bootstrapServers: ['brokers', 'bootstrapBrokers', 'metadataBrokerList', 'hosts', 'connection', 'servers', 'url'],
  servers: ['bootstrapServers'],
  clientId: ['client'],
  tls: ['ssl'],
  sasl: ['auth', 'basicAuthCredentials'],
  requestTimeoutMs: ['requestTimeout', 'connectionTimeout'],
  metadataMaxAgeMs: ['metadataMaxAge'],
  retryBackoffMs: ['retry'],
  logger: ['logLevel', 'logCreator'],
  openTelemetry: ['tracing', 'telemetry'],

  // Producers
  enableIdempotence: ['idempotent'],
  maxInFlightRequestsPerConnection: ['maxInFlightRequests'],
  partitioner: ['createPartitioner'],
  compressionType: ['compression', 'compressionCodec'],
  deliveryTimeoutMs: ['timeout'],
  retries: ['retry'],
  transactionTimeoutMs: ['transactionTimeout'],
  transaction: ['tx'],

  // Consumers
  enableAutoCommit: ['autoCommit'],
  autoCommitIntervalMs: ['autoCommitInterval', 'autoCommitThreshold'],
  sessionTimeoutMs: ['sessionTimeout'],
  maxPollIntervalMs: ['rebalanceTimeout'],
  fetchMinBytes: ['minBytes'],
  fetchMaxBytes: ['maxBytes'],
  maxPartitionFetchBytes: ['maxBytesPerPartition'],
  fetchMaxWaitMs: ['maxWaitTimeInMs'],
  isolationLevel: ['readUncommitted'],
  rack: ['rackId', 'clientRack'],
  eachRecord: ['eachMessage'],
  concurrency: ['partitionsConsumedConcurrently'],
  assigned: ['onPartitionsAssigned'],
  revoked: ['onPartitionsRevoked'],
  lost: ['onPartitionsLost'],

  // Queues and the outbox
  addTimeout: ['maxBlockMs', 'deliveryTimeoutMs'],
  group: ['groupId'],
  rateLimit: ['limiter'],
  maxStalls: ['maxStalledCount'],
  customId: ['id', 'jobId'],
  pool: ['db', 'connectionString'],
  createTables: ['migrate'],

  // Keyed topics and coordination
  serde: ['valueSerializer', 'valueDeserializer'],
  id: ['idempotencyKey', 'customId'],
  expiresIn: ['ttl'],
  conditions: ['if', 'compare'],
  operations: ['success'],
  otherwise: ['else', 'failure'],

  // Schemas
  url: ['host', 'baseURLs'],
  registry: ['url'],
  autoRegister: ['autoRegisterSchemas'],
  subjectStrategy: ['subjectNameStrategy'],

  // Streams
  applicationId: ['groupId'],
  stateDirectory: ['stateDir'],
  guarantee: ['processingGuarantee'],
  standbys: ['numStandbyReplicas'],
  address: ['applicationServer'],
  timestamp: ['timestampMs'],
  preview: ['dryRun', 'validateOnly'],

  // Administration
  partitions: ['numPartitions'],
  configs: ['configEntries'],
  topics: ['topic', 'partition', 'partitions'],
  user: ['username'],
};
