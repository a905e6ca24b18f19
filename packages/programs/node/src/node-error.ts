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

/**
 * An error while starting or stopping a node. The message explains the problem, what is affected, and how to fix it.
 */
export class NodeError extends OttlaError<NodeErrorCode> {}

export function invalidSettings(sentence: string, options?: { readonly cause?: unknown }): NodeError {
  return new NodeError('invalidSettings', sentence, options);
}
