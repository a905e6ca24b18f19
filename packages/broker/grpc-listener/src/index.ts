export { otherSiteRegistrations } from './admin/standby-calls.ts';
export { authenticated, withCaller } from './authenticated.ts';
export { identityOf as clusterIdentityOf } from './cluster-identity.ts';
export { behindListener, grpcListener } from './grpc-listener.ts';
export { streamRequestsInFlightMax } from './limits.ts';
