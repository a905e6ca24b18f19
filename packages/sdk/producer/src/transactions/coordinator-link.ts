/** The stream to one coordinator: that of the transactional id, or that of a group. It follows redirects and repeats requests. */
import { doubledMs, ErrorCode } from '@ottla/base';
import {
  asClientError,
  ClosedError,
  type Connection,
  errorOfItem,
  type MetadataView,
  type OttlaClientError,
  RequestStream,
  retryPauseMs,
  type ServerAddress,
  wait,
} from '@ottla/client-core';
import { type TransactRequest, type TransactResponse, transactionsService } from '@ottla/rpc';
import { coordinatorResponseMsMax } from '../limits.ts';

type Request = Omit<TransactRequest, 'correlationId'>;

export interface LinkCall {
  /** The subject of an error message. */
  readonly about: string;
  /** Called for each attempt. An error ends the call. */
  readonly request: () => Request;
  /** An attempt has ended without a final response. It may have had its effect. */
  readonly noResponse?: () => void;
  /** Returns true if the error has changed the request, so that it is sent again at once, also after the timeout. */
  readonly fallsBack?: (error: OttlaClientError, isLastAttempt: boolean) => boolean;
}

export class CoordinatorLink {
  readonly #connection: Connection;
  readonly #metadata: MetadataView;
  readonly #timeoutMs: number;
  #target:
    | { readonly address: ServerAddress; readonly stream: RequestStream<TransactRequest, TransactResponse> }
    | undefined;
  #nodeRotation: number;

  constructor(connection: Connection, metadata: MetadataView, timeoutMs: number) {
    this.#connection = connection;
    this.#metadata = metadata;
    this.#timeoutMs = timeoutMs;
    this.#nodeRotation = connection.platform.randomness.uint32();
  }

  /** Repeats the request while that can help, for at most the timeout. Rejects with a client error. */
  async call({ about, request, noResponse, fallsBack }: LinkCall): Promise<TransactResponse> {
    const { clock, timers } = this.#connection.platform;
    const endsAtMs = clock.monotonicMs() + this.#timeoutMs;
    for (let attempts = 1; ; attempts += 1) {
      if (this.#connection.isClosed) throw new ClosedError(`${about}: the producer is closed`);
      const result = await this.#attempt(request(), about, attempts);
      if ('response' in result) return result.response;
      const { error, isRedirect } = result;
      // The next attempt has the member's new epoch.
      if (!error.retriable && error.kafkaError !== 'STALE_MEMBER_EPOCH') throw error;
      noResponse?.();
      if (isRedirect && attempts <= 2) continue;
      const pauseMs = retryPauseMs(this.#connection, attempts);
      const isLastAttempt = clock.monotonicMs() + pauseMs > endsAtMs;
      if (fallsBack?.(error, isLastAttempt) === true) continue;
      if (isLastAttempt) throw error;
      await wait(timers, pauseMs);
    }
  }

  /** Ends the stream. The next request goes to another node. */
  close(): void {
    this.#target?.stream.close();
    this.#target = undefined;
  }

  async #attempt(
    request: Request,
    about: string,
    attempts: number,
  ): Promise<{ response: TransactResponse } | { error: OttlaClientError; isRedirect: boolean }> {
    const { requestTimeoutMs } = this.#connection.settings;
    // A first `init` that is processed after its repetition fences this producer, so it is not repeated early.
    const responseMsMax = request.producerId < 0 ? Infinity : doubledMs(coordinatorResponseMsMax, Infinity, attempts);
    const { address, stream } = this.#target ?? this.#connect(this.#anyNode());
    try {
      const response = await new Promise<TransactResponse>((resolve, failed) => {
        const timeoutMs = Math.min(requestTimeoutMs, responseMsMax);
        stream.send((correlationId) => ({ ...request, correlationId }), timeoutMs, { responded: resolve, failed });
      });
      const { coordinator, offsets } = response;
      const problem = response.error ?? offsets.find(({ error }) => error !== undefined)?.error;
      if (problem === undefined) return { response };
      if (coordinator !== undefined) {
        const { id, host, port } = coordinator;
        this.#connect({ host: host === '' ? address.host : host, port, nodeId: id });
      } else if (problem.code === ErrorCode.COORDINATOR_NOT_AVAILABLE) this.close();
      return { error: errorOfItem(problem, about), isRedirect: coordinator !== undefined };
    } catch (thrown) {
      this.close();
      return { error: asClientError(thrown, about), isRedirect: false };
    }
  }

  #anyNode(): ServerAddress {
    const servers = [...this.#metadata.view.nodes.values(), ...this.#connection.settings.bootstrapServers];
    this.#nodeRotation += 1;
    return servers[this.#nodeRotation % servers.length] as ServerAddress;
  }

  #connect(address: ServerAddress) {
    const { channels, platform, settings } = this.#connection;
    this.close();
    const options = { timers: platform.timers, clientId: settings.clientId };
    const stream = new RequestStream(channels.streams(address, transactionsService.transact), options);
    this.#target = { address, stream };
    return this.#target;
  }
}
