export * from './admission/admission.ts';
export { nodeCaller } from './admission/authorization/authorizer.ts';
export { grpcRules, kafkaRules, type RequestRules } from './admission/authorization/request-rules.ts';
export { connectionsAllowed } from './admission/connection-limits.ts';
export * from './admission/memory-budget.ts';
export * from './admission/principal.ts';
export { createBroker } from './broker.ts';
export * from './broker-options.ts';
export * from './cluster/listener-endpoints.ts';
export * from './cluster/topic-settings.ts';
export { authenticated, withCaller } from './listeners/grpc/authenticated.ts';
export { behindListener, type GrpcListenerOptions, grpcListener } from './listeners/grpc/grpc-listener.ts';
export { servedApis } from './listeners/kafka/handlers/table.ts';
export * from './login/login-settings.ts';
export * from './login/login-types.ts';
export * from './memory-shares.ts';
export { PeerCallServer } from './peers/peer-call-server.ts';
export { ReplicationServer } from './replication/replication-server.ts';
export type { SchemaRequest } from './schemas/candidate.ts';
export { RegistryError } from './schemas/registry-error.ts';
export type { DeletedFilter, RegisteredSchema, RegistryView } from './schemas/registry-view.ts';
export type {
  DecodedValue,
  FramedValue,
  ResolvedSchema,
  SchemaJobs,
  SchemaWorkers,
  ValidateJob,
} from './schemas/schema-workers.ts';
export { SchemasService } from './schemas/schemas-service.ts';
export * from './services/broker-services.ts';
export * from './services/cluster-service.ts';
export * from './services/configs-service.ts';
export * from './services/fetch.ts';
export * from './services/fetch-types.ts';
export * from './services/offsets-service.ts';
export * from './services/offsets-types.ts';
export * from './services/produce-service.ts';
export * from './services/produce-types.ts';
export * from './services/producers-service.ts';
export * from './services/quotas-service.ts';
export * from './services/request-types.ts';
export * from './services/topics-service.ts';
export * from './services/topics-types.ts';
export * from './settings.ts';
