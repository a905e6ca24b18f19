/** The functions that a node and the process of its HTTP routes offer to each other. */
import type { IncomingHttpHeaders } from 'node:http';
import type { ConnectionSecurity, LogFields, RpcStatusName } from '@ottla/base';
import type { Caller, SchemasService } from '@ottla/broker';
import type { ConsoleMount, Listing, NodeAccess, NodeFacts, Page, RegistryAccess } from '@ottla/http';
import type { SignInSettings } from '../settings/sign-in-settings.ts';

/** A request without its body. `id` names it in further calls. */
export interface RequestHead {
  readonly id: number;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly localPort: number;
  readonly isEncrypted: boolean;
  readonly mount?: ConsoleMount;
}

/** The connection of a request. It has no address after its end. */
export interface RequestClient {
  readonly security: ConnectionSecurity;
  readonly host: string | undefined;
  readonly port: number | undefined;
}

/** The next bytes of a body. */
export interface BodyPart {
  readonly bytes: Uint8Array;
  readonly isLast: boolean;
}

export interface ResponseHead extends BodyPart {
  readonly status: number;
  readonly headers: readonly (readonly [string, string])[];
}

/** A call of an SDK for the caller of a route. */
export interface CallHead {
  readonly caller: Caller;
  readonly address: { readonly host: string; readonly port: number };
  readonly path: string;
  readonly metadata: readonly (readonly [string, string])[];
  readonly deadlineMs: number | undefined;
}

/** The fields of an `RpcError`. */
export interface CallFailure {
  readonly code: RpcStatusName;
  readonly message: string;
  readonly kafkaCode: number | undefined;
  readonly isUnprocessed: boolean;
}

export type Login =
  | { readonly caller: Caller }
  | { readonly status: 400 | 401 | 503; readonly message: string; readonly headers?: Record<string, string> };

/** The functions that respond to a request. */
export interface ResponseFunctions {
  respond(request: RequestHead): Promise<ResponseHead>;
  readResponse(requestId: number): Promise<BodyPart>;
  /** The response is complete, or the client has gone. */
  endRequest(requestId: number): void;
}

export interface RoutesFunctions extends ResponseFunctions {
  /** The first call. */
  start(facts: NodeFacts, signIn: SignInSettings | undefined): void;
  /** Does nothing. Its reply shows that the event loop of the process runs. */
  probe(): undefined;
  /** Resolves when the SDK has taken the message. */
  callMessage(callId: number, bytes: Uint8Array): Promise<void>;
  callEnded(callId: number, failure: CallFailure | undefined): void;
  /** Ends the requests that read records, and closes the clients. */
  close(): Promise<void>;
}

/** The calls of the SDKs. */
export interface CallFunctions {
  openCall(callId: number, head: CallHead): void;
  /** Resolves when the call has room for more. */
  writeCall(callId: number, bytes: Uint8Array): Promise<void> | undefined;
  endCall(callId: number): void;
  abortCall(callId: number): void;
}

/** Keys and values are converted in the process, which gets only their schemas from the node. */
export type RegistryFunctions = Omit<RegistryAccess, 'list' | 'decode' | 'encode'> &
  Pick<SchemasService, 'sourcesOf' | 'latestSource'>;

export interface NodeFunctions
  extends CallFunctions,
    RegistryFunctions,
    Pick<NodeAccess, 'permits' | 'topicConfig' | 'topicId' | 'whyNotPrimary' | 'topicAccess' | 'reportLive'> {
  readRequest(requestId: number): Promise<BodyPart>;
  identify(requestId: number, authorization: string | undefined): Promise<Login>;
  /** A request has one listing, which ends with it. */
  openListing(requestId: number, caller: Caller, listing: Listing, page: Page): Promise<void>;
  readListing(requestId: number): { readonly items: readonly unknown[]; readonly isLast: boolean };
  logError(event: string, fields: LogFields | undefined): void;
}
