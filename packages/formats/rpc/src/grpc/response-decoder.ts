/**
 * Replaces the gRPC library's decoder for responses. That one keeps every socket read of a message in memory until the last one arrives.
 */
import { headerBytes, messageBytesOf } from './pooled-requests.ts';
import { SocketReads } from './socket-reads.ts';

/**
 * Splits the received bytes into messages, each with its header, and keeps no view of a chunk. It allocates a message as soon as its length
 * is known. So it does not suit a server, where five bytes from a stranger must not reserve memory.
 */
export class ResponseDecoder {
  readonly #messageBytesMax: number;
  readonly #reads = new SocketReads();
  readonly #header = Buffer.alloc(headerBytes);
  /** The header, and then the message. */
  #target: Buffer = this.#header;
  #filledBytes = 0;

  constructor(messageBytesMax: number) {
    this.#messageBytesMax = messageBytesMax;
  }

  /** The messages that this chunk completes. Like the library's decoder, it throws if a message is too large. */
  write(chunk: Buffer): Buffer[] {
    const messages: Buffer[] = [];
    for (let at = 0; at < chunk.length;) {
      const copiedBytes = chunk.copy(this.#target, this.#filledBytes, at);
      at += copiedBytes;
      this.#filledBytes += copiedBytes;
      if (this.#filledBytes === headerBytes) {
        this.#target = Buffer.allocUnsafe(messageBytesOf(this.#header, this.#messageBytesMax));
        this.#target.set(this.#header);
      }
      if (this.#filledBytes === this.#target.length) {
        messages.push(this.#target);
        this.#target = this.#header;
        this.#filledBytes = 0;
      }
    }
    this.#reads.copied(chunk);
    return messages;
  }
}
