/** Creates client errors from errors of the server or the network. */
import { ErrorCode, errorByCode, isError, oldestPeer, RpcError } from '@ottla/base';
import type { ItemError } from '@ottla/rpc';
import { classifyFailure, outcomeOfCode } from './call-failure.ts';
import { isMarkedError, OttlaClientError } from './client-error.ts';
import { ConnectionFailedError, RequestFailedError, TimedOutError } from './errors.ts';

/** The error of one item in a response. `about` names it: `topic orders`, `partition orders-3`. */
export function errorOfItem(item: ItemError, about: string): OttlaClientError {
  const known = errorByCode(item.code);
  const sentence = item.message === '' ? (known?.sentence ?? `error ${item.code}`) : item.message;
  const details = { kafkaError: known?.name, retriable: known?.retriable ?? false, outcome: outcomeOfCode(item.code) };
  if (item.code === ErrorCode.REQUEST_TIMED_OUT) return new TimedOutError(`${about}: ${sentence}`, details);
  return new RequestFailedError(`${about}: ${sentence}`, details);
}

/** The error of a failed call. `about` tells what was requested. */
export function errorOfRpc(error: RpcError, about: string): OttlaClientError {
  const message = `${about}: ${error.message}`;
  const { kind, isRetriable, outcome } = classifyFailure(error);
  const details = { cause: error, outcome };
  if (kind === 'broken') return new ConnectionFailedError(message, details);
  if (kind === 'timedOut') return new TimedOutError(message, details);
  // A fault is probably a bug, so the error is never marked as retriable.
  if (kind === 'fault') return new RequestFailedError(message, details);
  const { code, kafkaCode } = error;
  const kafkaError = kafkaCode === undefined ? undefined : errorByCode(kafkaCode)?.name;
  const advice =
    code === 'unimplemented' && kafkaCode === undefined
      ? `; is this the gRPC port of a node (9093 unless set otherwise), and does it run ${oldestPeer.version} or newer?`
      : '';
  return new RequestFailedError(message + advice, { ...details, kafkaError, retriable: isRetriable });
}

/** The name of the error with which a broker has refused a request. */
export function kafkaErrorOf(error: unknown): string | undefined {
  return error instanceof OttlaClientError ? error.kafkaError : undefined;
}

/** Whether a broker has refused a request with one of these errors. */
export function hasError(error: unknown, ...names: readonly string[]): boolean {
  return names.includes(kafkaErrorOf(error) ?? '');
}

/** A handler for `catch` that returns `fallback` if a broker has refused with this error, and throws all others. */
export function ifRefused<const Fallback>(name: string, fallback: Fallback): (error: unknown) => Fallback {
  return (error) => {
    if (!hasError(error, name)) throw error;
    return fallback;
  };
}

/** For `catch`: throws all errors but that of a topic that does not exist. */
export function unlessTopicMissing(error: unknown): undefined {
  if (!hasError(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error;
}

/** For `catch`: throws all errors but that of a group that does not exist. */
export function noneIfGroupMissing(error: unknown): [] {
  if (!hasError(error, 'GROUP_ID_NOT_FOUND')) throw error;
  return [];
}

/** Whether the client's user lacks a right. */
export function isUnauthorized(error: unknown): boolean {
  return kafkaErrorOf(error)?.endsWith('AUTHORIZATION_FAILED') === true;
}

/** Whether the server has refused the client's login. Waiting does not help then. */
export function isLoginRefused(error: unknown): error is OttlaClientError {
  return hasError(error, 'SASL_AUTHENTICATION_FAILED');
}

/** Whether the metadata cannot be read until somebody changes the login or upgrades the cluster. */
export function isClusterUnusable(error: unknown): error is OttlaClientError {
  return isLoginRefused(error) || hasError(error, 'UNSUPPORTED_VERSION');
}

/** Converts any thrown value to a client error. */
export function asClientError(thrown: unknown, about: string): OttlaClientError {
  if (thrown instanceof OttlaClientError && !isMarkedError(thrown)) return thrown as OttlaClientError;
  if (thrown instanceof RpcError) return errorOfRpc(thrown, about);
  return new RequestFailedError(`${about}: ${isError(thrown) ? thrown.message : String(thrown)}`, {
    cause: thrown,
    outcome: 'unknown',
  });
}

/**
 * The error for a serializer that could not load its schema. Nothing was sent. It is retriable if the thrown error is, whatever its class.
 */
export function errorOfLoad(thrown: unknown, topic: string): OttlaClientError {
  if (thrown instanceof OttlaClientError && !isMarkedError(thrown)) return thrown as OttlaClientError;
  const retriable = isError(thrown) && 'retriable' in thrown && thrown.retriable === true;
  const message = `the serializer for ${topic} is not ready: ${isError(thrown) ? thrown.message : String(thrown)}`;
  return new RequestFailedError(message, { cause: thrown, retriable });
}
