/**
 * The calls that the HTTP routes make for their callers. They reach this node in memory, and other nodes on their peer ports: a client
 * port would demand the caller's credentials, which a certificate does not hand over.
 */
import {
  type BrokerId,
  type MessageCodec,
  type Platform,
  type RpcCallInfo,
  type RpcChannel,
  RpcError,
  type RpcMethod,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  serve,
} from '@ottla/base';
import { type Caller, type Principal, withCaller } from '@ottla/broker';
import type { MetadataAccess } from '@ottla/metadata-core';
import { createMemoryRpc, diagnosisService, nodeIdKey } from '@ottla/rpc';
import { behalfChannelsPerNode, grpcMessageBytesMax } from '../limits.ts';
import { decoding, encoding } from './coded-streams.ts';
import type { CallHead } from './link-functions.ts';

const asBytes: MessageCodec<Uint8Array> = { encode: (bytes) => bytes, decode: (bytes) => bytes };

/** Carries the messages of a public method. The metadata names that method and the caller. */
const onBehalfMethod: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/ottla.peer.v1.OnBehalf/Call',
  kind: 'bidirectional',
  request: asBytes,
  response: asBytes,
};
const methodKey = 'ottla-method';
const callerKey = 'ottla-caller';

const noopHandler: RpcStreamHandler<unknown> = {
  message: () => undefined,
  drained: () => undefined,
  ended: () => undefined,
  failed: () => undefined,
};

/** Serves such calls. The peer port opens before the public services exist, so they are attached later. */
export class BehalfServer {
  readonly registration: RpcRegistration = serve(onBehalfMethod, (stream, call) => this.#serve(stream, call));
  #services: readonly RpcRegistration[] = [];

  attach(services: readonly RpcRegistration[]): void {
    this.#services = services;
  }

  #serve(stream: RpcStream<Uint8Array>, call: RpcCallInfo): RpcStreamHandler<Uint8Array> {
    const service = this.#services.find(({ method }) => method.path === call.metadata.get(methodKey));
    const caller = callerFrom(call.metadata.get(callerKey));
    if (service === undefined || caller === undefined) {
      stream.abort(new RpcError('unavailable', 'this node does not serve the call', { isUnprocessed: true }));
      return noopHandler;
    }
    const { request, response } = service.method;
    const handler = service.handler(encoding(stream, response), withCaller(call, caller));
    return decoding(handler, request, (error) => stream.abort(error));
  }
}

/**
 * Encodes a caller for a header. It includes the user id and the expiry, so that each node can end calls whose login is no longer valid.
 */
function callerText({ principal, host }: Caller): string {
  const { kind, name, mechanism = '', userId = '', formerName = '', expiresAtMs, groups } = principal;
  return new URLSearchParams({
    kind,
    name,
    mechanism,
    userId,
    formerName,
    expiresAtMs: String(expiresAtMs ?? ''),
    host,
    // Percent escapes could triple the size of the header.
    ...(groups && { groups: Buffer.from(JSON.stringify(groups)).toString('base64url') }),
  }).toString();
}

function callerFrom(text: string | undefined): Caller | undefined {
  const {
    kind,
    name,
    mechanism = '',
    userId = '',
    formerName = '',
    expiresAtMs = '',
    groups,
    host,
  } = Object.fromEntries(new URLSearchParams(text));
  if ((kind !== 'user' && kind !== 'anonymous') || name === undefined || host === undefined) return undefined;
  const principal: Principal = {
    kind,
    name,
    mechanism: mechanism === '' ? undefined : (mechanism as Principal['mechanism']),
    userId: userId === '' ? undefined : userId,
    formerName: formerName === '' ? undefined : formerName,
    expiresAtMs: expiresAtMs === '' ? undefined : Number(expiresAtMs),
    groups: groups === undefined ? undefined : (JSON.parse(Buffer.from(groups, 'base64url').toString()) as string[]),
  };
  return { principal, host, clientId: undefined, listener: 'http' };
}

export interface BehalfParts {
  readonly platform: Pick<Platform, 'rpc' | 'timers'>;
  readonly nodeId: number;
  readonly metadata: Pick<MetadataAccess, 'image'>;
  readonly server: BehalfServer;
}

/** Makes such calls. All callers share a few connections to each node, which must have room for those of replication too. */
export class CallsOnBehalf {
  readonly #parts: BehalfParts;
  readonly #ownChannel: RpcChannel;
  readonly #peers = new Map<string, RpcChannel>();
  #channelIndex = 0;

  constructor(parts: BehalfParts) {
    this.#parts = parts;
    const memory = createMemoryRpc(parts.platform);
    const address = { host: 'node', port: 1, messageBytesMax: grpcMessageBytesMax };
    const unlimited = { streamsPerConnectionMax: Infinity, connectionsMax: 1, healthAndReflection: false };
    void memory.listen({ ...address, ...unlimited }, [parts.server.registration]);
    this.#ownChannel = memory.channel(address);
  }

  /** Opens a call to the node whose id is in the metadata, or else to this one. Only `examineNode` is routed by its address. */
  open(head: CallHead, handler: RpcStreamHandler<Uint8Array>): RpcStream<Uint8Array> {
    const { caller, address, path, deadlineMs } = head;
    const metadata = new Map([...head.metadata, [methodKey, path], [callerKey, callerText(caller)]]);
    const node = this.#channelTo(
      path === diagnosisService.examineNode.path ? this.#nodeIdAt(address) : metadata.get(nodeIdKey),
    );
    return node.open(onBehalfMethod, handler, { metadata, ...(deadlineMs === undefined ? {} : { deadlineMs }) });
  }

  close(): void {
    for (const channel of [this.#ownChannel, ...this.#peers.values()]) channel.close();
  }

  /** The id of the broker at this address. `examineNode` carries no node id, because its purpose is to find out who responds there. */
  #nodeIdAt({ host, port }: CallHead['address']): string | undefined {
    const brokers = [...this.#parts.metadata.image().brokers];
    const matchesAddress = (endpoint: CallHead['address']): boolean => endpoint.host === host && endpoint.port === port;
    return brokers.find(([, { endpoints }]) => endpoints.some(matchesAddress))?.[0].toString();
  }

  /** The channel to a node. An unregistered id gets this node's own channel, and this node then refuses the call. */
  #channelTo(id: string | undefined): RpcChannel {
    const { platform, nodeId, metadata } = this.#parts;
    const broker =
      id === undefined || id === String(nodeId) ? undefined : metadata.image().brokers.get(Number(id) as BrokerId);
    const endpoint = broker?.endpoints.find(({ name }) => name === 'peer');
    if (endpoint === undefined) return this.#ownChannel;
    const { host, port } = endpoint;
    this.#channelIndex = (this.#channelIndex + 1) % behalfChannelsPerNode;
    const key = `${host}:${port}/${this.#channelIndex}`;
    return this.#peers.getOrInsertComputed(key, () =>
      platform.rpc.channel({ host, port, messageBytesMax: grpcMessageBytesMax }),
    );
  }
}
