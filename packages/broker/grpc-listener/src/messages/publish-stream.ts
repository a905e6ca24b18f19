/**
 * `Messages.Publish`: a stream of single records, with a result for each. Requests are appended strictly in their
 * order.
 */
import type { RpcServerHandler } from '@ottla/base';
import {
  messagesService,
  type PublishRecord,
  type PublishRequest,
  type PublishResponse,
  type PublishResult,
} from '@ottla/rpc';
import type { ApiMeter, RequestTiming } from '@ottla/services';
import { payloadBytes } from '../call-metrics.ts';
import type { GrpcListenerParts, MadeTopics } from '../listener-parts.ts';
import { costOfProduced } from '../quota-costs.ts';
import { type RequestServer, RequestStream } from '../request-stream.ts';
import { Publisher } from './publisher.ts';

type PublishCall = RequestStream<PublishRequest, PublishResponse>;

export function publishStream(parts: GrpcListenerParts): RpcServerHandler<PublishRequest, PublishResponse> {
  const { path } = messagesService.publish;
  return (stream, info) =>
    new RequestStream(parts, { path, stream, info, appends: true }, (call: PublishCall) => new PublishServer(call));
}

interface Requested {
  readonly request: PublishRequest;
  readonly timing: RequestTiming;
}

class PublishServer implements RequestServer<PublishRequest> {
  readonly #call: PublishCall;
  readonly #publisher: Publisher;
  readonly #meter: ApiMeter;
  /** Requests that wait while a topic for an earlier one is being created. The reading gate bounds their number. */
  readonly #queue: Requested[] = [];
  #isCreatingTopics = false;

  constructor(call: PublishCall) {
    this.#call = call;
    this.#meter = call.parts.metrics.api('Publish');
    this.#publisher = new Publisher(call.parts);
  }

  begin(request: PublishRequest): void {
    const { parts, caller, gate } = this.#call;
    const bytes = bytesOf(request.records);
    gate.entered(bytes);
    gate.throttle(costOfProduced(parts, caller, bytes));
    this.#queue.push({ request, timing: parts.metrics.begin(this.#meter, payloadBytes(request.records)) });
    this.#work();
  }

  #work(): void {
    while (!this.#isCreatingTopics && !this.#call.isOver) {
      const requested = this.#queue[0];
      if (requested === undefined) return;
      const missing = this.#publisher.missingTopics(requested.request.records);
      if (missing.length > 0) {
        this.#createTopicsAndContinue(missing);
        return;
      }
      this.#queue.shift();
      this.#publish(requested);
    }
  }

  /** Creates topics. Afterwards the first request is published, even if the creation failed. */
  #createTopicsAndContinue(missing: readonly string[]): void {
    const call = this.#call;
    this.#isCreatingTopics = true;
    const proceed = (made: MadeTopics): void => {
      this.#isCreatingTopics = false;
      const requested = this.#queue.shift();
      if (requested !== undefined && !call.isOver) this.#publish(requested, made);
      this.#work();
    };
    call.parts
      .makeTopics(call.caller, missing)
      .then(proceed)
      .catch((thrown: unknown) => call.giveUp(thrown));
  }

  #publish({ request, timing }: Requested, made: MadeTopics = new Map()): void {
    const call = this.#call;
    const { records, acks } = request;
    call.uses(records);
    call.wait<() => readonly PublishResult[]>(
      (finished) => this.#publisher.publish({ caller: call.caller, records, acks, made }, finished),
      (results) => {
        timing.responded();
        if (!call.isOver) call.responded(bytesOf(records), call.stream.write({ results: results() }));
      },
    );
    timing.handled();
  }
}

/** The approximate size of the records in memory. */
export function bytesOf(records: readonly PublishRecord[]): number {
  return 128 * records.length + payloadBytes(records);
}
