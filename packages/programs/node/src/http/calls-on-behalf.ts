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
const carrying: RpcMethod<Uint8Array, Uint8Array> = {
  path: '/ottla.peer.v1.OnBehalf/Call',
  kind: 'bidirectional',
  request: asBytes,
  response: asBytes,
};
const methodKey = 'ottla-method';
const callerKey = 'ottla-caller';

const ignoring: RpcStreamHandler<unknown> = {
  message: () => undefined,
  drained: () => undefined,
  ended: () => undefined,
  failed: () => undefined,
};

/** Serves such calls. The peer port opens before the public services exist, so they are attached later. */
export class BehalfServer {
  readonly registration: RpcRegistration = serve(carrying, (stream, call) => this.#serve(stream, call));
  #services: readonly RpcRegistration[] = [];

  attach(services: readonly RpcRegistration[]): void {
    this.#services = services;
  }

  #serve(stream: RpcStream<Uint8Array>, call: RpcCallInfo): RpcStreamHandler<Uint8Array> {
    const service = this.#services.find(({ method }) => method.path === call.metadata.get(methodKey));
    const caller = callerFrom(call.metadata.get(callerKey));
    if (service === undefined || caller === undefined) {
      stream.abort(new RpcError('unavailable', 'this node does not serve the call', { isUnprocessed: true }));
      return ignoring;
    }
    const { request, response } = service.method;
    const handler = service.handler(encoding(stream, response), withCaller(call, caller));
    return decoding(handler, request, (error) => stream.abort(error));
  }
}

/** With the mechanism, the id and the expiry, so that each node ends the calls of a deleted user and of an expired token. */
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
  readonly #own: RpcChannel;
  readonly #peers = new Map<string, RpcChannel>();
  #turn = 0;

  constructor(parts: BehalfParts) {
    this.#parts = parts;
    const memory = createMemoryRpc(parts.platform);
    const address = { host: 'node', port: 1, messageBytesMax: grpcMessageBytesMax };
    const unlimited = { streamsPerConnectionMax: Infinity, connectionsMax: 1, healthAndReflection: false };
    void memory.listen({ ...address, ...unlimited }, [parts.server.registration]);
    this.#own = memory.channel(address);
  }

  /** A call goes to the node that its metadata names, else to this one. The address of a channel matters only for an examination. */
  open(head: CallHead, handler: RpcStreamHandler<Uint8Array>): RpcStream<Uint8Array> {
    const { caller, address, path, deadlineMs } = head;
    const metadata = new Map([...head.metadata, [methodKey, path], [callerKey, callerText(caller)]]);
    const node = this.#to(path === diagnosisService.examineNode.path ? this.#idAt(address) : metadata.get(nodeIdKey));
    return node.open(carrying, handler, { metadata, ...(deadlineMs === undefined ? {} : { deadlineMs }) });
  }

  close(): void {
    for (const channel of [this.#own, ...this.#peers.values()]) channel.close();
  }

  /** An examination names no node, because it finds out who responds at an address. */
  #idAt({ host, port }: CallHead['address']): string | undefined {
    const brokers = [...this.#parts.metadata.image().brokers];
    const isThere = (endpoint: CallHead['address']): boolean => endpoint.host === host && endpoint.port === port;
    return brokers.find(([, { endpoints }]) => endpoints.some(isThere))?.[0].toString();
  }

  /** This node refuses a call for one that is not registered. */
  #to(id: string | undefined): RpcChannel {
    const { platform, nodeId, metadata } = this.#parts;
    const broker =
      id === undefined || id === String(nodeId) ? undefined : metadata.image().brokers.get(Number(id) as BrokerId);
    const endpoint = broker?.endpoints.find(({ name }) => name === 'peer');
    if (endpoint === undefined) return this.#own;
    const { host, port } = endpoint;
    this.#turn = (this.#turn + 1) % behalfChannelsPerNode;
    const key = `${host}:${port}/${this.#turn}`;
    const channel = this.#peers.get(key) ?? platform.rpc.channel({ host, port, messageBytesMax: grpcMessageBytesMax });
    this.#peers.set(key, channel);
    return channel;
  }
}
