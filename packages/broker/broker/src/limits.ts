/** The bounds of the broker that are not settings, one file for each job. The settings are in settings.ts. */
export * from './limits/connections.ts';
export * from './limits/coordinators.ts';
export * from './limits/grpc.ts';
export * from './limits/logins.ts';
export * from './limits/memory.ts';
export * from './limits/partitions.ts';
export * from './limits/registration.ts';
export * from './limits/replication.ts';
export * from './limits/requests.ts';
export * from './limits/schemas.ts';
export * from './limits/transactions.ts';
