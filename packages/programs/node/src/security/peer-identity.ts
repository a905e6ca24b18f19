/**
 * Binds the node ids in the messages of the peer port to the certificates of their connections. A node's certificate has a DNS name
 * with its id. Without this check, the key of one node could vote and confirm records for all of them.
 */
import {
  type RpcChannel,
  RpcError,
  type RpcRegistration,
  type RpcStream,
  type RpcStreamHandler,
  type ThrottledLog,
} from '@ottla/base';
import { firstBrokerIdOf } from '../settings/host-settings.ts';
import { nodeIdMark } from '../settings/tls-settings.ts';

/** The first node of the host of a node. Undefined if it is not known. */
export type HostLookup = (nodeId: number) => number | undefined;

/** The names in the certificates of nodes. */
export class NodeNames {
  readonly template: string;
  readonly #pattern: RegExp;
  readonly #hostOf: HostLookup;

  constructor(template: string, hostOf: HostLookup = () => undefined) {
    this.#hostOf = hostOf;
    this.template = template.toLowerCase();
    this.#pattern = new RegExp(`^${this.template.replace(nodeIdMark, '\\d+').replaceAll('.', '\\.')}$`);
  }

  of(nodeId: number): string {
    return this.template.replace(nodeIdMark, String(nodeId));
  }

  /**
   * Whether a certificate is valid for a node. The further brokers of a host read the same files as its first one. So that of node 1 is
   * valid for 100001, unless that is known as a node of another host.
   */
  covers(names: readonly string[], nodeId: number): boolean {
    if (names.includes(this.of(nodeId))) return true;
    const first = firstBrokerIdOf(nodeId);
    return first !== undefined && names.includes(this.of(first)) && (this.#hostOf(nodeId) ?? first) === first;
  }

  /** Why a certificate with these names is not that of a node, as the end of a sentence. */
  problemWith(names: readonly string[]): string | undefined {
    if (names.some((name) => this.#pattern.test(name))) return undefined;
    return `is not that of a node: it has no DNS name ${this.template} (peer.certificate.name)`;
  }

  /** The error for the first node id in a message that the certificate does not have. */
  refusalOf(message: unknown, names: readonly string[]): RpcError | undefined {
    const id = sendersOf(message as PeerMessage).find((one) => one !== undefined && !this.covers(names, one));
    if (id === undefined) return undefined;
    const own = names.filter((name) => this.#pattern.test(name)).join(', ');
    return new RpcError(
      'permissionDenied',
      `The certificate of ${own} was used for node ${id}, which needs ${this.of(id)}.`,
    );
  }
}

/** The fields in which the requests and responses of `proto/ottla/peer` name their sender. */
interface PeerMessage {
  readonly from?: number;
  readonly nodeId?: number;
  readonly hello?: { readonly from: number };
  readonly welcome?: { readonly nodeId: number };
  readonly messages?: readonly { readonly from: number }[];
}

function sendersOf({ from, nodeId, hello, welcome, messages = [] }: PeerMessage): readonly (number | undefined)[] {
  return [from, nodeId, hello?.from, welcome?.nodeId, ...messages.map((message) => message.from)];
}

/** The same services, which end a call at the first message with a foreign node id. */
export function boundToCertificates(
  registrations: readonly RpcRegistration[],
  nodeNames: NodeNames,
  log: ThrottledLog,
): readonly RpcRegistration[] {
  return registrations.map((registration) => {
    if (!isBetweenNodes(registration.method)) return registration;
    return {
      ...registration,
      handler: (stream, call) => {
        const handler = registration.handler(stream, call);
        // A connection without a certificate comes so far only with `security.allow.plaintext`, or in memory.
        const names = call.security?.certificateNames;
        if (names === undefined) return handler;
        return checking(
          handler,
          () => stream,
          (message) => {
            const error = nodeNames.refusalOf(message, names);
            if (error !== undefined)
              log.warn(error.message, 'tls.refused', { listener: 'peer', remote: call.peer, reason: error.message });
            return error;
          },
        );
      },
    };
  });
}

/** The same channel, whose calls fail at a response with a foreign node id. `names`: those of the server's certificate. */
export function boundToCertificate(
  channel: RpcChannel,
  nodeNames: NodeNames,
  names: () => readonly string[] | undefined,
): RpcChannel {
  const refusalOf = (message: unknown): RpcError | undefined => {
    const known = names();
    return known && nodeNames.refusalOf(message, known);
  };
  return {
    unary: async (method, request, options) => {
      const response = await channel.unary(method, request, options);
      const error = isBetweenNodes(method) ? refusalOf(response) : undefined;
      if (error !== undefined) throw error;
      return response;
    },
    open: (method, handler, options) => {
      if (!isBetweenNodes(method)) return channel.open(method, handler, options);
      const stream: RpcStream<unknown> = channel.open(
        method,
        checking(handler, () => stream, refusalOf),
        options,
      );
      return stream;
    },
    close: () => channel.close(),
  };
}

/** The peer port also carries calls of clients, whose fields mean other things. */
function isBetweenNodes({ path }: { readonly path: string }): boolean {
  return /^\/ottla\.peer\.v1\.\w+\/\w+$/.test(path);
}

function checking<Message>(
  handler: RpcStreamHandler<Message>,
  stream: () => Pick<RpcStream<unknown>, 'abort'>,
  refusalOf: (message: Message) => RpcError | undefined,
): RpcStreamHandler<Message> {
  return {
    message: (message, bufferRef) => {
      const error = refusalOf(message);
      if (error === undefined) {
        handler.message(message, bufferRef);
        return;
      }
      stream().abort(error);
      handler.failed(error);
    },
    drained: () => handler.drained(),
    ended: () => handler.ended(),
    failed: (error) => handler.failed(error),
    closing: () => handler.closing?.(),
  };
}
