/** Turns the errors of the AWS SDK into those of the port, with advice. */
import { isError, messageOf, ObjectStoreError, StoreThrottledError, systemCodeOf } from '@ottla/base';

export type S3Action = 'write' | 'read' | 'list' | 'delete';

const rights = { write: 's3:PutObject', read: 's3:GetObject', list: 's3:ListBucket', delete: 's3:DeleteObject' };

/** They have the status 400 or 403, although the next attempt may succeed. */
const transientNames = new Set([
  'RequestTimeout',
  'IncompleteBody',
  'ExpiredToken',
  'BadDigest',
  'XAmzContentChecksumMismatch',
  'RequestTimeTooSkewed',
]);

/** The HTTP status; undefined without a response. */
export function statusOf(cause: unknown): number | undefined {
  return (cause as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode;
}

/** The code in the body of the response, such as `NoSuchKey`. */
export function nameOf(cause: unknown): string {
  return isError(cause) ? cause.name : '';
}

/** Whether the server may have refused a header that it does not know. Cloudflare answers 501; others answer 400, or leave it out of the signature. */
export function mayRefuseHeader(cause: unknown): boolean {
  const name = nameOf(cause);
  const status = statusOf(cause);
  return status === 501 || name === 'SignatureDoesNotMatch' || (status === 400 && !transientNames.has(name));
}

/** `place` names the object and its server. */
export function storeErrorOf(cause: unknown, action: S3Action, place: string): ObjectStoreError {
  const status = statusOf(cause);
  const name = nameOf(cause);
  const reason = messageOf(cause).trim().replace(/\.$/, '') || systemCodeOf(cause) || name;
  const text = `cannot ${action} ${place}: ${reason}`;
  if (name === 'NoSuchKey') return new ObjectStoreError('notFound', text, { cause });
  if (status === 412) return new ObjectStoreError('alreadyExists', text, { cause });
  // It has the status 403, like wrong keys.
  if (name === 'InvalidObjectState') {
    const advice =
      'the object is in an archive class such as Glacier. Bring the archived objects back with "aws s3api restore-object", and remove the rule that archives them';
    return new ObjectStoreError('archived', `${text}; ${advice}`, { cause });
  }
  // KMS throttles with the status 400.
  if (status === 429 || status === 503 || name.endsWith('ThrottlingException'))
    return new StoreThrottledError(text, { cause });
  const advice = status === undefined ? adviceWithoutResponse(cause) : adviceFor(status, name, reason, action);
  return advice === undefined
    ? new ObjectStoreError('unavailable', text, { cause })
    : new ObjectStoreError('refused', `${text}; ${advice}`, { cause });
}

/** Undefined if a repetition may succeed. */
function adviceWithoutResponse(cause: unknown): string | undefined {
  const code = systemCodeOf(cause);
  if (nameOf(cause) === 'CredentialsProviderError')
    return 'set remote.storage.access.key.id and remote.storage.secret.access.key';
  if (messageOf(cause) === 'Region is missing') return 'add ?region=NAME to the URL';
  if (/SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/.test(code))
    return "add &ca-file=PATH to the URL, with the certificate of the server's CA";
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return "write the endpoint with a name from the server's certificate";
  return undefined;
}

/** Undefined if a repetition may succeed. */
function adviceFor(status: number, name: string, reason: string, action: S3Action): string | undefined {
  // An error with the status 200 is a body that has broken off.
  const isTransient = status < 300 || status === 408 || status === 409 || (status >= 500 && status !== 501);
  if (isTransient || transientNames.has(name)) return undefined;
  if (/\bkms\b/i.test(`${name} ${reason}`))
    return 'check kms-key in the URL, and that the keys have the rights kms:GenerateDataKey and kms:Decrypt for it';
  if (status === 501) return 'if the server has no conditional writes, add &conditional-writes=false to the URL';
  if (status === 404) return 'create the bucket, or correct the URL';
  if (status === 401 || status === 403) return `check the keys, and that they have the right ${rights[action]}`;
  return 'check the region and the endpoint in the URL';
}
