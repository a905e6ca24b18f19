/** Converts errors to gRPC statuses and back. Kafka's error code and name are in the trailing metadata. */

import { Metadata, type StatusObject, status } from '@grpc/grpc-js';
import { errorByCode, RpcError, type RpcStatusName } from '@ottla/base';
import { statusMessageCharsMax } from '../limits.ts';

/** The metadata key of Kafka's error code, a decimal number. */
export const errorCodeKey = 'ottla-error-code';
/** The metadata key of the error's name in Kafka. */
export const errorNameKey = 'ottla-error-name';

const grpcStatus: Readonly<Record<RpcStatusName, status>> = {
  cancelled: status.CANCELLED,
  unknown: status.UNKNOWN,
  invalidArgument: status.INVALID_ARGUMENT,
  deadlineExceeded: status.DEADLINE_EXCEEDED,
  notFound: status.NOT_FOUND,
  alreadyExists: status.ALREADY_EXISTS,
  permissionDenied: status.PERMISSION_DENIED,
  resourceExhausted: status.RESOURCE_EXHAUSTED,
  failedPrecondition: status.FAILED_PRECONDITION,
  aborted: status.ABORTED,
  outOfRange: status.OUT_OF_RANGE,
  unimplemented: status.UNIMPLEMENTED,
  internal: status.INTERNAL,
  unavailable: status.UNAVAILABLE,
  dataLoss: status.DATA_LOSS,
  unauthenticated: status.UNAUTHENTICATED,
};

const nameByStatus = new Map<number, RpcStatusName>(
  Object.entries(grpcStatus).map(([name, code]) => [code, name as RpcStatusName]),
);

/** The status for an error. */
export function statusOf(error: RpcError): StatusObject {
  const metadata = new Metadata();
  if (error.kafkaCode !== undefined) {
    metadata.set(errorCodeKey, String(error.kafkaCode));
    const known = errorByCode(error.kafkaCode);
    if (known !== undefined) metadata.set(errorNameKey, known.name);
  }
  return { code: grpcStatus[error.code], details: shortened(error.message), metadata };
}

/** Shortens a text without splitting a character. Half a surrogate pair cannot be encoded and would be replaced. */
function shortened(text: string): string {
  let bytes = 0;
  let short = '';
  for (const char of text) {
    const whole = isHalf(char) ? '\ufffd' : char;
    // Each byte of a non-ASCII character is encoded as three characters.
    bytes += whole < '\u0080' ? 1 : 3 * Buffer.byteLength(whole);
    if (bytes > statusMessageCharsMax) break;
    short += whole;
  }
  return short;
}

function isHalf(char: string): boolean {
  return char.length === 1 && char >= '\ud800' && char <= '\udfff';
}

/** The error for a status other than success. */
export function errorOf(outcome: StatusObject, about: string): RpcError {
  if (outcome.details === bodyTooLarge || streamReset.test(outcome.details))
    return new RpcError('unavailable', `${about} was interrupted (${outcome.details}); ${proxyAdvice}`);
  const code = nameByStatus.get(outcome.code) ?? 'unknown';
  return new RpcError(code, explained(code, outcome.details, about), {
    kafkaCode: kafkaCodeOf(outcome.metadata),
    isUnprocessed: code === 'unavailable' && unprocessed.test(outcome.details),
  });
}

/**
 * The library's texts for a stream that ended without a status from the node. It reports them as `INTERNAL`, `CANCELLED` or
 * `RESOURCE_EXHAUSTED`, as if the node had judged the request. They mean the same as a lost connection.
 */
const streamReset =
  /^(Received RST_STREAM with code |Call cancelled$|Bandwidth exhausted or memory|Received HTTP status code (408|500)$)/;
/** A proxy counts all requests of a stream as one body, so the earlier ones may have reached the node. */
const bodyTooLarge = 'Received HTTP status code 413';
const proxyAdvice =
  'if a proxy is in front of the node, it may limit the size or duration of a stream (nginx needs "client_max_body_size 0" for requests above 1 MB)';

/** The library's text for HTTP/2's `REFUSED_STREAM`. */
const streamRefused = 'Stream refused by server';
/** The library reports only with these texts that a call never began at the server. */
const unprocessed = new RegExp(`^(${streamRefused}$|No connection established|Name resolution failed)`);

function explained(code: RpcStatusName, details: string, about: string): string {
  if (code === 'deadlineExceeded')
    return `${about} took longer than its deadline (${details}); whether it took effect is unknown`;
  if (code === 'unavailable' && details === streamRefused)
    return `${about} was refused before it began; the node is probably stopping`;
  if (code === 'unavailable' && !details.endsWith('.')) return unreached(about, details);
  return details === '' ? `${about} failed with status ${code}` : details;
}

/**
 * The next step after a failed connection. `about` is the method's full name; the nodes of a cluster use a port of their own.
 * A node opens its gRPC port last, and the first start of a cluster may wait for other nodes.
 */
function adviceFor(about: string, cause: string): string {
  if (about.startsWith('/ottla.peer.') && !about.startsWith('/ottla.peer.v1.Sites/'))
    return 'is one running there, and is this its peer port (9094 unless set otherwise)?';
  const isRefused = cause.includes('ECONNREFUSED');
  const starting = isRefused
    ? ' If it is still starting, /readyz on its HTTP port (9095 unless set otherwise) has the reason'
    : '';
  return `is one running there, and is this its gRPC port (9093 unless set otherwise)?${starting}`;
}

/** Removes the library's standard phrases from a connection error. The rest contains the address and the cause. */
function unreached(about: string, details: string): string {
  const cause = details
    .replace(/^No connection established\. Last error: /, '')
    .replace(/ ?Resolution note: ?$/, '')
    .replace(/^(Error|TypeError): /, '')
    // `GrpcChannel` closes the library's channel if connecting takes too long, as behind a firewall that drops packets.
    .replace('Channel closed before call started', 'no connection was established in time')
    .replace(/\.$/, '');
  // A failed TLS handshake has its own advice.
  const tls = /TLS with .*?(?=( \(\d{4}-[^)]*\))?$)/.exec(cause)?.[0];
  if (tls !== undefined) return `${about} did not reach a node: ${tls}`;
  return `${about} did not reach a node: ${cause}; ${adviceFor(about, cause)}`;
}

function kafkaCodeOf(metadata: Metadata): number | undefined {
  const [value] = metadata.get(errorCodeKey);
  if (typeof value !== 'string' || !/^-?\d{1,6}$/.test(value)) return undefined;
  return Number(value);
}
