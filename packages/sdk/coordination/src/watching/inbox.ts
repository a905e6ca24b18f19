/** A queue of received messages. It pauses the stream while many messages are waiting. */
import { RpcError, type RpcStream, type RpcStreamHandler } from '@ottla/base';
import { watchMessagesMax } from '../limits.ts';

export class Inbox<Message> implements RpcStreamHandler<Message> {
  readonly #messages: Message[] = [];
  #stream: Pick<RpcStream<unknown>, 'pause' | 'resume'> | undefined;
  #isPaused = false;
  #endError: RpcError | undefined;
  #waiting: { readonly resolve: (message: Message) => void; readonly reject: (error: RpcError) => void } | undefined;

  /** Sets the stream to pause. */
  attach(stream: Pick<RpcStream<unknown>, 'pause' | 'resume'>): void {
    this.#stream = stream;
  }

  /** The next message. Rejects when the stream has ended and all messages were taken. Only one call at a time. */
  next(): Promise<Message> {
    const message = this.#messages.shift();
    if (message !== undefined) {
      this.#pauseOrResume();
      return Promise.resolve(message);
    }
    if (this.#endError !== undefined) return Promise.reject(this.#endError);
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  message(message: Message): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    if (waiting !== undefined) {
      waiting.resolve(message);
      return;
    }
    this.#messages.push(message);
    this.#pauseOrResume();
  }

  drained(): void {
    // Only one request is written.
  }

  ended(): void {
    this.failed(new RpcError('unavailable', 'the node ended the watch'));
  }

  failed(error: RpcError): void {
    this.#endError ??= error;
    const waiting = this.#waiting;
    this.#waiting = undefined;
    waiting?.reject(error);
  }

  #pauseOrResume(): void {
    const hold = this.#messages.length >= watchMessagesMax || (this.#isPaused && this.#messages.length > 0);
    if (hold === this.#isPaused) return;
    this.#isPaused = hold;
    if (hold) this.#stream?.pause();
    else this.#stream?.resume();
  }
}
