/** A gRPC server with its calls and limits. */
import { Server, type ServerInterceptor, type ServerOptions } from '@grpc/grpc-js';
import {
  type BufferPool,
  type Clock,
  type Logger,
  listenOn,
  type RpcCallInfo,
  RpcError,
  type RpcListener,
  type RpcRegistration,
  type RpcServerOptions,
  type RpcUploadMemory,
  ThrottledLog,
  type Timers,
} from '@ottla/base';
import {
  connectionIdleMsMax,
  keepaliveIntervalMs,
  keepaliveResponseMsMax,
  lastStatusMs,
  streamsPerOpenCall,
} from '../limits.ts';
import type { MessageParts } from '../stream/message-parts.ts';
import { bind } from './bind.ts';
import { binarySuffix } from './channel.ts';
import { limitHealthRequests } from './health-requests.ts';
import { OpenSessions } from './open-sessions.ts';
import { PendingSessions } from './pending-sessions.ts';
import { type MessageBufferRefs, poolRequests } from './pooled-requests.ts';
import { ReceiveWindows } from './receive-windows.ts';
import { acceptResponseParts } from './response-parts.ts';
import { reportForeignClients, SecuredSessions } from './secured-sessions.ts';
import { type GrpcServerCall, GrpcServerStream, type GrpcStreamSetting } from './server-stream.ts';

/** The ports that a server uses. */
export interface GrpcServerPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly buffers?: BufferPool;
  readonly logger?: Logger;
}

/** Starts a server. Throws a `NetworkError` if that fails. `closing` is called when the listener begins to close. */
export async function listenGrpc(
  ports: GrpcServerPorts,
  options: RpcServerOptions,
  registrations: readonly RpcRegistration[],
  closing: () => void,
): Promise<RpcListener> {
  const bufferRefs: MessageBufferRefs = new WeakMap();
  const pooling = poolingInterceptor(ports, options.uploadMemory, registrations, bufferRefs);
  // The order matters: `pooling` would replace the decoder that guards a health call, unless its size limit is already low.
  const interceptors = [acceptResponseParts, limitHealthRequests, pooling];
  const server = new Server({ ...settings(options), interceptors });
  const open = new Set<GrpcServerStream>();
  const { clock, timers } = ports;
  const stream = { bufferRefs, responseBytesMax: options.messageBytesMax, next: timers.next.bind(timers) };
  const secured = options.tls && new SecuredSessions(options.tls);
  const windows = windowsOf(options.uploadMemory, clock);
  const pending = options.requiresLogin === true ? new PendingSessions(timers, windows) : undefined;
  for (const registration of registrations) register(server, registration, { clock, open, stream, secured, pending });
  const { port, http2Servers } = await listenOn(options.host, (host) => bind(server, host, options.port));
  const sessions = new OpenSessions(ports.timers);
  sessions.watchAll(http2Servers, options.connectionsMax, windows, pending);
  for (const http2Server of http2Servers) {
    secured?.guard(http2Server);
    if (ports.logger !== undefined)
      reportForeignClients(http2Server, new ThrottledLog(ports.logger, clock), secured !== undefined);
  }
  return {
    address: { host: options.host, port },
    get connections() {
      return sessions.size;
    },
    close: (graceMs) => {
      closing();
      secured?.close();
      return shutDown({ server, open, sessions }, graceMs, ports.timers);
    },
  };
}

const windowsByMemory = new WeakMap<RpcUploadMemory, ReceiveWindows>();

function windowsOf(memory: RpcUploadMemory | undefined, clock: Clock): ReceiveWindows {
  if (memory === undefined) return new ReceiveWindows(0, clock);
  return windowsByMemory.getOrInsertComputed(memory, () => new ReceiveWindows(memory.windowBytesMax, clock));
}

function poolingInterceptor(
  { buffers, timers }: GrpcServerPorts,
  memory: RpcUploadMemory | undefined,
  registrations: readonly RpcRegistration[],
  bufferRefs: MessageBufferRefs,
): ServerInterceptor {
  const paths = registrations.filter(({ borrowsRequests }) => borrowsRequests).map(({ method }) => method.path);
  return poolRequests(buffers, new Set(paths), bufferRefs, memory && { memory, timers });
}

const plainTextRefusal =
  'This port requires TLS, and the client sent plain text. Set the option tls of the SDK, or give the command --profile or --tls-ca-file.';

function register(
  server: Server,
  registration: RpcRegistration,
  {
    clock,
    open,
    stream: setting,
    secured,
    pending,
  }: {
    readonly clock: Clock;
    readonly open: Set<GrpcServerStream>;
    readonly stream: Omit<GrpcStreamSetting, 'released'>;
    readonly secured: SecuredSessions | undefined;
    readonly pending: PendingSessions | undefined;
  },
): void {
  const { method } = registration;
  const identity = (bytes: Buffer): Buffer => bytes;
  // A `MessageParts` never reaches this serializer, because `acceptResponseParts` sends or joins it first.
  const whole = (message: Buffer | MessageParts): Buffer => message as Buffer;
  const take = (call: GrpcServerCall): void => {
    const released = (): boolean => open.delete(stream);
    const stream: GrpcServerStream = new GrpcServerStream(call, method.response, { ...setting, released });
    open.add(stream);
    const info = infoOf(call, clock, pending);
    const security = secured?.securityOf(info.metadata);
    if (secured === undefined) stream.start(registration, info);
    else if (security !== undefined) stream.start(registration, { ...info, security });
    else stream.abort(new RpcError('unauthenticated', plainTextRefusal, { reason: 'tlsRequired' }));
  };
  server.register(method.path, take, whole, identity, 'bidi');
}

function infoOf(call: GrpcServerCall, clock: Clock, pending: PendingSessions | undefined): RpcCallInfo {
  const deadline = call.getDeadline();
  const at = typeof deadline === 'number' ? deadline : deadline.getTime();
  const metadata = new Map<string, string>();
  for (const [key, value] of Object.entries(call.metadata.getMap()))
    if (typeof value === 'string') metadata.set(key, value);
    else if (key.endsWith(binarySuffix)) metadata.set(key.slice(0, -binarySuffix.length), value.toString());
  const deadlineMs = Number.isFinite(at) ? at - clock.wallMs() : undefined;
  return { peer: call.getPeer(), metadata, deadlineMs, loggedIn: pending?.loggedInOf(metadata) };
}

interface Listening {
  readonly server: Server;
  readonly open: ReadonlySet<GrpcServerStream>;
  readonly sessions: OpenSessions;
}

/**
 * Refuses new calls, waits for the open ones, and ends the remaining ones after `graceMs`: first with a status, and
 * then by dropping the connections of clients that do not read it. (The library forgets a connection as soon as it is
 * asked to close. So its own `drain` and `forceShutdown` do not drop it afterwards. Its callback is not used: it may
 * come before the connections have ended, and it never comes if a connection is being lost at the time of the call.)
 */
function shutDown({ server, open, sessions }: Listening, graceMs: number, timers: Timers): Promise<void> {
  return new Promise((resolve) => {
    let timer = timers.after(graceMs, () => {
      const error = new RpcError('unavailable', 'The server was shut down.');
      for (const stream of [...open]) stream.shutDown(error);
      timer = timers.after(lastStatusMs, () => {
        sessions.destroy();
      });
    });
    for (const stream of [...open]) stream.closing();
    server.tryShutdown(() => undefined);
    sessions.whenClosed(() => {
      timer.cancel();
      resolve();
    });
  });
}

function settings(options: RpcServerOptions): ServerOptions {
  return {
    'grpc.max_receive_message_length': options.messageBytesMax,
    'grpc.max_send_message_length': options.messageBytesMax,
    'grpc.max_concurrent_streams': options.streamsPerConnectionMax * streamsPerOpenCall,
    'grpc.enable_channelz': 0,
    'grpc.max_connection_idle_ms': connectionIdleMsMax,
    'grpc.keepalive_time_ms': keepaliveIntervalMs,
    'grpc.keepalive_timeout_ms': keepaliveResponseMsMax,
  };
}
