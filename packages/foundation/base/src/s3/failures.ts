/** Explains what an error of the AWS SDK means, for the object store of nodes and for the S3 sink. Each adds advice about its own settings. */
import { systemCodeOf } from '../errors/explain-file-error.ts';
import { isError, messageOf, OttlaError } from '../errors/ottla-error.ts';

/** Failures for which a retry cannot succeed until somebody changes settings or permissions. */
export type S3Refusal =
  | 'noCredentials'
  | 'roleRefused'
  | 'noRegion'
  | 'unknownCa'
  | 'wrongHostName'
  | 'archived'
  | 'kms'
  | 'notImplemented'
  | 'noBucket'
  | 'denied'
  | 'badRequest';

/** `busy`: the bucket or the issuer of credentials needs time, and the settings are probably right. `transient` may also be a wrong address. */
export type S3FailureKind = 'noObject' | 'objectExists' | 'busy' | 'transient' | S3Refusal;

export interface S3Failure {
  readonly kind: S3FailureKind;
  /** Without a full stop. */
  readonly reason: string;
}

export type S3Action = 'write' | 'read' | 'list' | 'delete';

/** The permission that each action needs. */
export const s3Permissions: Readonly<Record<S3Action, string>> = {
  write: 's3:PutObject',
  read: 's3:GetObject',
  list: 's3:ListBucket',
  delete: 's3:DeleteObject',
};

/** Errors that are worth a retry, although their status is 400 or 403. */
const transientNames = new Set([
  'RequestTimeout',
  'IncompleteBody',
  'ExpiredToken',
  'TokenRefreshRequired',
  'BadDigest',
  'XAmzContentChecksumMismatch',
  'RequestTimeTooSkewed',
]);

/** STS and KMS throttle with the status 400. */
const throttlingName = /Throttl|^(SlowDown|RequestLimitExceeded|TooManyRequests)/;

/** A failure to get credentials. It does not come from the bucket, so a 403 or 404 in it proves nothing about the bucket. */
class S3CredentialsError extends OttlaError<S3FailureKind> {
  static override readonly ottlaName: string = 'S3CredentialsError';
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Takes an error of the client's `config.credentials()`. Call that before each request; the SDK caches the result. Within a request, the SDK
 * would throw the errors of STS as if S3 had sent them.
 */
export function s3CredentialsErrorOf(cause: unknown, environment: Environment): Error {
  const { kind, reason } = credentialsFailureOf(cause, environment);
  return new S3CredentialsError(kind, reason, { cause });
}

/** Takes an error of a request or of `s3CredentialsErrorOf`. */
export function s3FailureOf(error: unknown): S3Failure {
  if (error instanceof S3CredentialsError) return { kind: error.code, reason: error.message };
  const status = s3StatusOf(error);
  const kind = status === undefined ? kindWithoutResponse(error) : kindOfResponse(status, error);
  return { kind, reason: reasonOf(error) };
}

/** The HTTP status; undefined without a response. */
export function s3StatusOf(error: unknown): number | undefined {
  return (error as { $metadata?: { httpStatusCode?: number } } | undefined)?.$metadata?.httpStatusCode;
}

function credentialsFailureOf(error: unknown, environment: Environment): S3Failure {
  const status = s3StatusOf(error);
  const name = nameOf(error);
  const reason = reasonOf(error);
  if (status !== undefined) {
    // In these cases STS could not reach the identity provider, or the kubelet is about to renew the token.
    const isLate = /^(IDPCommunicationError|ExpiredToken)/.test(name) || reason.includes('retrieve verification key');
    const isTemporary = isLate || ['busy', 'transient'].includes(kindOfResponse(status, error));
    return { kind: isTemporary ? 'busy' : 'roleRefused', reason: `STS has issued no credentials (${name}: ${reason})` };
  }
  const hasAgent = ['FULL', 'RELATIVE'].some((form) => environment[`AWS_CONTAINER_CREDENTIALS_${form}_URI`]);
  // The SDK drops the response of the agent, and reports the failure of the next source that it tries. So a 503 resembles a 403.
  if (hasAgent && name === 'CredentialsProviderError')
    return {
      kind: 'busy',
      reason:
        'the agent of EKS Pod Identity or ECS has issued no credentials. If that lasts, read its log, and check the role of the pod or task',
    };
  return { kind: kindWithoutResponse(error), reason: `no credentials could be loaded (${reason})` };
}

function kindWithoutResponse(error: unknown): S3FailureKind {
  const code = systemCodeOf(error);
  if (nameOf(error) === 'CredentialsProviderError') return 'noCredentials';
  if (messageOf(error) === 'Region is missing') return 'noRegion';
  if (/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/.test(code)) return 'unknownCa';
  return code === 'ERR_TLS_CERT_ALTNAME_INVALID' ? 'wrongHostName' : 'transient';
}

function kindOfResponse(status: number, error: unknown): S3FailureKind {
  const name = nameOf(error);
  if (name === 'NoSuchKey') return 'noObject';
  if (status === 412) return 'objectExists';
  // It has the status 403, like wrong keys.
  if (name === 'InvalidObjectState') return 'archived';
  if (status === 429 || status === 503 || throttlingName.test(name)) return 'busy';
  // An error with the status 200 is a body that has broken off.
  const isTransient = status < 300 || status === 408 || status === 409 || (status >= 500 && status !== 501);
  if (isTransient || transientNames.has(name)) return 'transient';
  if (/\bkms\b/i.test(`${name} ${messageOf(error)}`)) return 'kms';
  if (status === 501) return 'notImplemented';
  if (status === 404) return 'noBucket';
  return status === 401 || status === 403 ? 'denied' : 'badRequest';
}

/** The code in the body of the response, such as `NoSuchKey`. */
function nameOf(error: unknown): string {
  return isError(error) ? error.name : '';
}

function reasonOf(error: unknown): string {
  return messageOf(error).trim().replace(/\.$/, '') || systemCodeOf(error) || nameOf(error);
}
