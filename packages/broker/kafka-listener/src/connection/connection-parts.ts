import type { Admission } from '@ottla/admission';
import type { BufferPool, Clock, SecurityProtocol, Timers } from '@ottla/base';
import type { PendingResponse } from './pending-response.ts';

export type CloseReason =
  | 'frameRefused'
  | 'frameTooSlow'
  | 'answersNotTaken'
  | 'idle'
  | 'loginFailed'
  | 'loginEnded'
  | 'requestRefused'
  | 'requestFailed'
  | 'produceFailed'
  | 'diskHung'
  | 'siteClosed'
  | 'stopping';

/** The collaborators and settings of a connection. `Connection` is its class. */
export interface ConnectionParts<Connection> {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly buffers: BufferPool;
  readonly admission: Admission;
  /** The protocol of the listener. The `security` of a connection overrides it. */
  readonly securityProtocol: SecurityProtocol;
  /** `socket.request.max.bytes`. */
  readonly frameBytesMax: number;
  /** `connections.max.idle.ms`. */
  readonly idleMsMax: number;
  /** Serves a request. `pending` is filled during the call or later. */
  readonly serve: (connection: Connection, frame: Uint8Array, pending: PendingResponse) => void;
  /** Describes the request that begins with these bytes: its API, version and client, as far as they can be read. */
  readonly describe: (start: Uint8Array) => string;
  /** The connection is closed. `reason` is set if the broker closed it, `detail` if there are details. */
  readonly gone: (connection: Connection, reason: CloseReason | undefined, detail: string | undefined) => void;
}
