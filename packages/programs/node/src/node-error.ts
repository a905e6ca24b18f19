import { OttlaError } from '@ottla/base';

export type NodeErrorCode =
  | 'invalidSettings'
  | 'dataDirectory'
  | 'dataDirectoryInUse'
  | 'foreignDirectory'
  | 'duplicateNode'
  | 'portInUse'
  | 'metadata'
  | 'refusedByFounder'
  | 'removed'
  | 'snapshot'
  | 'stopped'
  | 'io';

/** An error at the start or stop of a node. The message names the fault, the affected object, and the repair. */
export class NodeError extends OttlaError<NodeErrorCode> {}
