export {
  authorizerSettings,
  connectionsAllowed,
  defaultReserveBytes,
  grpcRules,
  kafkaRules,
  nodeCaller,
  type RequestRules,
} from '@ottla/admission';
export {
  authenticated,
  behindListener,
  clusterIdentityOf,
  grpcListener,
  otherSiteRegistrations,
  withCaller,
} from '@ottla/grpc-listener';
export { servedApis } from '@ottla/kafka-listener';
export {
  type Authentication,
  anonymous,
  type Caller,
  type ClientRequest,
  clusterResource,
  type LoginOptions,
  loginSettingProblems,
  loginSettings,
  type Principal,
  refused,
  type TokenSettings,
  type VerifyToken,
} from '@ottla/login';
export {
  type ClientProtocol,
  DirectoryMarker,
  endpointName,
  nothingToCancel,
  olderCopyPrefix,
  ReplicationServer,
  topicNamed,
} from '@ottla/partitions';
export {
  type DecodedValue,
  type FramedValue,
  type RecordFault,
  type RegisteredSchema,
  RegistryError,
  type RegistryView,
  type ResolvedSchema,
  type SchemaJobs,
  SchemasService,
  type SchemaWorkers,
  type ValidateJob,
} from '@ottla/registry';
export {
  type BrokerServices,
  type FetchResult,
  type MayDescribe,
  NodeClock,
  type NodeFinding,
  PeerCallServer,
  type ProduceResult,
} from '@ottla/services';
export { createBroker } from './broker.ts';
export type { Broker, BrokerOptions } from './broker-options.ts';
export { memoryShares } from './memory-shares.ts';
export { logSettingsOf, nodeDefaults } from './node-defaults.ts';
export { scrubSettings } from './scrub-settings.ts';
export { type BrokerSettings, brokerSettingDeclarations, brokerSettings, memoryBytesMax } from './settings.ts';
