/** Refusals, and the status of each error of the SDKs. */

import { isMarkedError, OttlaClientError } from '@ottla/client-core';
import type { ContentfulStatusCode } from 'hono/utils/http-status';

export interface HttpErrorDetails {
  /** The `error_code` of the Schema Registry. Default: the status. */
  readonly errorCode?: number;
  /** The `code` of the REST API. Default: a name of the status. */
  readonly code?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Further members of the response of the REST API. */
  readonly more?: object;
}

/** Ends a request. The message is a sentence for the user. */
export class HttpError extends Error {
  readonly status: ContentfulStatusCode;
  readonly details: HttpErrorDetails;

  constructor(status: ContentfulStatusCode, message: string, details: HttpErrorDetails = {}) {
    super(message);
    this.status = status;
    this.details = details;
  }

  /** A name for programs: Kafka's, if it has one for the error. */
  get code(): string {
    return this.details.code ?? statusNames.get(this.status) ?? 'INVALID_REQUEST';
  }
}

const statusNames = new Map<number, string>([
  [401, 'LOGIN_FAILED'],
  [403, 'FORBIDDEN'],
  [404, 'NOT_FOUND'],
  [405, 'METHOD_NOT_ALLOWED'],
  [409, 'CONFLICT'],
  [413, 'TOO_LARGE'],
  [415, 'UNSUPPORTED_MEDIA_TYPE'],
  [422, 'UNREADABLE_RECORDS'],
  [429, 'TOO_MANY_REQUESTS'],
  [500, 'INTERNAL_ERROR'],
  [503, 'UNAVAILABLE'],
  [504, 'TIMED_OUT'],
]);

const statusOfKafkaError: readonly (readonly [RegExp, ContentfulStatusCode])[] = [
  [/AUTHENTICATION_FAILED$/, 401],
  [/AUTHORIZATION_FAILED$/, 403],
  [/^UNKNOWN_TOPIC|NOT_FOUND$/, 404],
  [/ALREADY_EXISTS$|^NON_EMPTY_GROUP$|^GROUP_SUBSCRIBED_TO_TOPIC$|^UNKNOWN_MEMBER_ID$|IN_PROGRESS$/, 409],
  [/TOO_LARGE$/, 413],
  [/QUOTA_EXCEEDED$/, 429],
];

const statusOfCode = new Map<string, ContentfulStatusCode>([
  ['invalidState', 409],
  ['corruptBatch', 422],
  ['bufferFull', 503],
  ['closed', 503],
  ['timedOut', 504],
]);

/** The refusal for something that was thrown; undefined if it is a fault of the server. */
export function refusalOf(error: unknown): HttpError | undefined {
  if (error instanceof HttpError) return error;
  if (!(error instanceof OttlaClientError) || isMarkedError(error)) return undefined;
  const { kafkaError = '', code, retriable, outcome } = error as OttlaClientError;
  const status =
    statusOfKafkaError.find(([pattern]) => pattern.test(kafkaError))?.[1] ??
    statusOfCode.get(code) ??
    (retriable || outcome === 'unknown' ? 503 : 400);
  return new HttpError(status, error.message, kafkaError === '' ? {} : { code: kafkaError });
}
