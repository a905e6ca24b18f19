export {
  getQueueToken,
  InjectQueue,
  JOB_REF,
  NODE_REF,
  OnQueueEvent,
  OnWorkerEvent,
  Processor,
  type ProcessorOptions,
  QueueEventsListener,
  type WorkerEvent,
} from './decorators.ts';
export { type AsyncOptions, QueueModule } from './queue-module.ts';
export type { OwnedNode, QueueModuleOptions, RegisterQueueOptions } from './queue-registry.ts';
export { WorkerHost } from './worker-host.ts';
