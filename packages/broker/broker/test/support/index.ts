/**
 * `@ottla/broker/testing`, the rig for the tests of the broker's packages. `startTestNode` runs a whole broker on the virtual platform, and
 * `startGrpcRig` adds its gRPC listener. `PlannedMetadata` is enough for a service that needs no log.
 */
export * from './batches.ts';
export * from './grpc-rig.ts';
export * from './logins.ts';
export * from './no-logins.ts';
export * from './open-authorizer.ts';
export * from './planned-metadata.ts';
export * from './sample-requests.ts';
export * from './secured-node.ts';
export * from './stored-schemas.ts';
export * from './test-client.ts';
export * from './test-node.ts';
export * from './test-partition.ts';
export * from './unreadable-batches.ts';
