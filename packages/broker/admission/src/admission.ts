import type { ProtocolOutcome } from '@ottla/base';
import type { PendingWrites } from '@ottla/log';
import type { AuditLog, Authenticator, Caller, OpenCalls, Operation, Resource } from '@ottla/login';
import { ArrivalMemory } from './arrival-memory.ts';
import type { Authorizer } from './authorization/authorizer.ts';
import { ConnectionLimits } from './connection-limits.ts';
import { FrameMemory } from './frame-memory.ts';
import { responseReserveShare } from './limits.ts';
import { MemoryBudget } from './memory-budget.ts';
import { ClientQuotas, type ClientQuotasOptions } from './quotas/client-quotas.ts';
import { WriteBacklog } from './write-backlog.ts';

/** The settings of the admission checks. */
export interface AdmissionOptions {
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: number;
  /** Memory for requests, from the frame to the response. */
  readonly requestMemoryBytes: number;
  /** Memory for bytes that arrive while the connection waits for earlier responses. */
  readonly readAheadMemoryBytes: number;
  /** Memory for fetched batches, from the log to the socket. */
  readonly responseMemoryBytes: number;
  /** Bytes in the write queues of all logs. */
  readonly pendingWrites: PendingWrites;
  /** Producers pause while the write queues have more bytes than this. */
  readonly pendingWriteBytesMax: number;
  readonly quotas: ClientQuotasOptions;
  readonly authorizer: Authorizer;
  readonly authenticator: Authenticator;
  readonly openCalls: OpenCalls;
  readonly audit: AuditLog;
}

/** The checks for every connection and every request. Listeners authenticate, and services authorize. */
export class Admission {
  readonly connections: ConnectionLimits;
  readonly requestMemory: MemoryBudget;
  /** The part of the request memory that incomplete frames use. */
  readonly frameMemory: FrameMemory;
  /** The same for gRPC requests. */
  readonly arrivalMemory: ArrivalMemory;
  /** Memory for bytes that are read ahead. When it is used up, connections stop reading ahead. */
  readonly readAheadMemory: MemoryBudget;
  readonly responseMemory: MemoryBudget;
  readonly writeBacklog: WriteBacklog;
  readonly quotas: ClientQuotas;
  readonly authorizer: Authorizer;
  readonly authenticator: Authenticator;
  readonly openCalls: OpenCalls;
  readonly audit: AuditLog;

  constructor(options: AdmissionOptions) {
    this.connections = new ConnectionLimits(options);
    this.requestMemory = new MemoryBudget(options.requestMemoryBytes);
    this.frameMemory = new FrameMemory(this.requestMemory);
    this.arrivalMemory = new ArrivalMemory(this.requestMemory);
    this.readAheadMemory = new MemoryBudget(options.readAheadMemoryBytes);
    const { responseMemoryBytes } = options;
    this.responseMemory = new MemoryBudget(responseMemoryBytes, responseMemoryBytes * responseReserveShare);
    this.writeBacklog = new WriteBacklog(options.pendingWrites, options.pendingWriteBytesMax);
    this.quotas = new ClientQuotas(options.quotas);
    this.authorizer = options.authorizer;
    this.authenticator = options.authenticator;
    this.openCalls = options.openCalls;
    this.audit = options.audit;
  }

  /** Whether the caller may perform the operation on the resource. A refusal goes to the audit log. */
  authorize(caller: Caller, operation: Operation, resource: Resource): boolean {
    return this.authorizer.authorize(caller, operation, resource);
  }

  /** The same, with an error that tells who lacks which right. */
  refusal(caller: Caller, operation: Operation, resource: Resource): ProtocolOutcome | undefined {
    return this.authorizer.refusal(caller, operation, resource);
  }

  /** The same without the audit log, for listings. */
  permits(caller: Caller, operation: Operation, resource: Resource): boolean {
    return this.authorizer.permits(caller, operation, resource);
  }

  /** The sentence for a refusal that a service has returned as a code. It checks nothing. */
  denialText(caller: Caller, operation: Operation, resource: Resource | string): string {
    return this.authorizer.denial(caller, operation, resource).message;
  }
}
