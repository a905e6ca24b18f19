import type { Resource } from '@ottla/login';

/** One row of `ottla doctor`. `remedy` is empty if nothing needs to be done. */
export interface NodeFinding {
  readonly level: 'ok' | 'warning' | 'problem';
  readonly check: string;
  readonly found: string;
  readonly remedy: string;
}

/** Whether the user who runs `ottla doctor` may learn the name of this resource. */
export type MayDescribe = (resource: Resource) => boolean;
