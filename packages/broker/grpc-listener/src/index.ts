export { authenticated, withCaller } from './authenticated.ts';
export { behindListener, grpcListener } from './grpc-listener.ts';
