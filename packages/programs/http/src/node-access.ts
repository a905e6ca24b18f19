/** What the routes get from their node. */
import type { HttpBindings } from '@hono/node-server';
import type { RpcNetwork } from '@ottla/base';
import type { BrokerServices, Caller } from '@ottla/broker';
import type { ClientPlatform } from '@ottla/client-core';
import type { TopicConfig } from '@ottla/metadata-core';

/** The node behind the routes. */
export interface NodeAccess {
  readonly services: BrokerServices;
  readonly nodeId: number;
  readonly version: string;
  readonly platform: Omit<ClientPlatform, 'rpc'>;
  /** The names by which the node may be reached, beside its addresses. `*` allows all. */
  readonly hostNames: readonly string[];
  readonly isOnLoopback: boolean;
  readonly requiresLogin: boolean;
  /** The Connect workers behind `/connect`. */
  readonly connectUrls: readonly string[];
  /** Who sends this request with this login. Throws an `HttpError` if it must log in, or if its login has failed. */
  identify(request: HttpBindings['incoming'], authorization: string | undefined): Promise<Caller>;
  /** A network for the SDKs whose calls reach the nodes as this caller. */
  networkOf(caller: Caller): RpcNetwork;
  /** The configs that apply to a topic, as far as this node knows. */
  topicConfig(topic: string): TopicConfig;
  /** Empty if this node knows no such topic. */
  topicId(topic: string): string;
  /** A file of the web console in gzip, if it exists. */
  consoleFile(name: string): Promise<Uint8Array | undefined>;
  /** The text of a config as the node stores it: `7d` is `604800000`. */
  storedConfig(type: 'topic' | 'broker' | 'group', name: string, text: string): string;
}
