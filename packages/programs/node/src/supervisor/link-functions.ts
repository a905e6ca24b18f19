/** The functions that the supervisor and its brokers offer to each other. */
import type { SettingSource } from '@ottla/base';
import type { BodyPart, RequestClient, ResponseFunctions } from '../http/link-functions.ts';
import type { NodePorts } from '../node/ports-file.ts';
import type { NodeErrorCode } from '../node-error.ts';

export interface BrokerOrder {
  readonly source: SettingSource;
  /** The port of the supervisor. */
  readonly httpPort: number;
  /** Set if the host is a cluster of its own. Only its brokers know it. */
  readonly hostSecret: string | undefined;
}

/** The functions behind `/readyz`, `/readyz/clients` and `/readyz/replicas`. */
export type Readiness = 'notReadyBecause' | 'notServingBecause' | 'notInSyncBecause';

/** What a broker still is in its cluster. */
export interface BrokerTies {
  readonly replicas: number;
  readonly isRegistered: boolean;
  readonly isMember: boolean;
}

/** The steps that change the number of brokers. Each can be repeated, and throws the reason if it cannot be taken now. */
export interface ResizeFunctions {
  mustAllowFurtherBrokers(ids: readonly number[]): Promise<void>;
  tiesOf(id: number): Promise<BrokerTies>;
  cordon(ids: readonly number[]): Promise<void>;
  /** Does nothing on a host whose brokers are all cordoned, because that is the work of an operator. */
  uncordon(id: number): Promise<void>;
  /** Begins the next moves of the called broker's replicas to these brokers. */
  moveReplicasTo(targets: readonly number[]): Promise<void>;
  /** Removes a stopped broker without replicas from the members and the brokers, with its configs. */
  remove(id: number): Promise<void>;
}

export interface BrokerFunctions extends ResponseFunctions, ResizeFunctions {
  stop(): void;
  /** Its reply also shows that the event loop runs. */
  servesApi(): boolean;
  readiness(kind: Readiness): string | undefined;
  scrape(): Promise<string>;
  /** Comes before `respond`. */
  openRequest(requestId: number, client: RequestClient): void;
}

export interface SupervisorFunctions {
  /** The first call. Undefined if the broker is no longer wanted. */
  order(): BrokerOrder | undefined;
  started(ports: NodePorts): void;
  /** The process ends after this call. */
  failed(code: NodeErrorCode, message: string): void;
  readRequest(requestId: number): Promise<BodyPart>;
}
