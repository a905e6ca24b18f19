/** The kinds of errors that decide how an operation continues. */
import { errorOfItem, OttlaClientError } from '@ottla/client-core';
import type { ItemError } from '@ottla/rpc';

/** Whether a retry can succeed, for example because new members were still catching up or there was no leader. */
export function isTransient(error: unknown): boolean {
  if (!(error instanceof OttlaClientError)) return false;
  return error.retriable || error.code === 'timedOut' || error.kafkaError === 'REQUEST_TIMED_OUT';
}

/** Narrower than `isTransient`: only the errors that call themselves `retriable`. */
export function isRetriable(error: unknown): boolean {
  return error instanceof OttlaClientError && error.retriable;
}

/**
 * Whether the node has refused every item of a request because it cannot reach the metadata leader. Then nothing has changed, and another
 * node may succeed.
 */
export function isNotHere(items: readonly { readonly error?: ItemError | undefined }[]): boolean {
  return (
    items.length > 0 &&
    items.every(({ error }) => error !== undefined && errorOfItem(error, '').kafkaError === 'NOT_CONTROLLER')
  );
}
