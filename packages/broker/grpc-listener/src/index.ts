export { authenticated, withCaller } from './authenticated.ts';
export { behindListener, grpcListener } from './grpc-listener.ts';
export { streamRequestsInFlightMax } from './limits.ts';
export { otherSiteRegistrations } from './standby-calls.ts';
