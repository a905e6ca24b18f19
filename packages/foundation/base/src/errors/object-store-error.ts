import { OttlaError } from './ottla-error.ts';

/** `refused`: a repetition cannot succeed before somebody changes settings or rights. `damaged`: the content is wrong. */
export type ObjectStoreErrorCode = 'notFound' | 'alreadyExists' | 'refused' | 'unavailable' | 'damaged';

/** A request to an object store failed. The message names the object and what to do. */
export class ObjectStoreError extends OttlaError<ObjectStoreErrorCode> {}
