/** What `import … from 'ottla'` gives. The command and the simulator use `index.ts`, so the start of a node does not load the client. */
export * from '@ottla/client';
export {
  type ConsoleHandlerOptions,
  consoleFetchHandler,
  consoleHandler,
  type HttpServerRequest,
} from './console-handlers.ts';
export {
  type Cluster,
  type ClusterClientPlatform,
  type ClusterClock,
  type FailingApi,
  type Node,
  NodeError,
  type NodeErrorCode,
  type NodePorts,
  ottlaVersion,
  type StartClusterOptions,
  type StartNodeOptions,
  type TestSecurity,
} from './index.ts';
export { startCluster, startNode } from './lazy-exports.ts';
