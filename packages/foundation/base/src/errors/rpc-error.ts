import { OttlaError } from './ottla-error.ts';

/** gRPC's status codes by their standard names and numbers. */
export const RpcStatus = {
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  alreadyExists: 6,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;
export type RpcStatusName = keyof typeof RpcStatus;

/**
 * Why a call has not reached a service. `refused`: nothing listens at the port. `unresolved`: the host name has no address.
 * `otherProtocol`: the port speaks no gRPC. `tlsFailed`: the handshake has failed. `tlsRequired`: the port takes no plain text.
 */
export type UnreachedReason = 'refused' | 'unresolved' | 'noRoute' | 'otherProtocol' | 'tlsFailed' | 'tlsRequired';

/** A call failed. `kafkaCode` is the protocol error code, if the server sent one (metadata `ottla-error-code`). */
export class RpcError extends OttlaError<RpcStatusName> {
  static override readonly ottlaName: string = 'RpcError';
  readonly kafkaCode: number | undefined;
  /**
   * The call certainly never began at the server: no connection could be established, or the server refused the stream
   * (HTTP/2 `REFUSED_STREAM`), as it does while it stops. So any request is safe to repeat.
   */
  readonly isUnprocessed: boolean;
  readonly reason: UnreachedReason | undefined;
  /** With the reason `refused`: the IP address and the port, if they are known. */
  readonly address: string | undefined;

  constructor(
    code: RpcStatusName,
    message: string,
    options?: {
      readonly cause?: unknown;
      readonly kafkaCode?: number | undefined;
      readonly isUnprocessed?: boolean;
      readonly reason?: UnreachedReason | undefined;
      readonly address?: string | undefined;
    },
  ) {
    super(code, message, options);
    this.kafkaCode = options?.kafkaCode;
    this.isUnprocessed = options?.isUnprocessed ?? false;
    this.reason = options?.reason;
    this.address = options?.address;
  }
}
