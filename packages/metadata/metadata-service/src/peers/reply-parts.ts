/** Joins the parts of a long reply to a forwarded command. */
import { concatBytes, ErrorCode, type MetadataOffset, outcome } from '@ottla/base';
import type { MetadataReply } from '@ottla/metadata-core';
import type { ForwardedEnd, ForwardedOutcome, ForwardedReply } from '@ottla/rpc';
import type { Result } from '../result.ts';
import { unknownEnd } from './leader-request.ts';
import { decodeValue, UnreadableError } from './wire/wire-value.ts';

export class ReplyParts {
  #texts: Uint8Array[] = [];
  #parts: Uint8Array[] = [];

  /** The complete reply. Undefined until all parts have arrived. */
  take(end: ForwardedEnd['end']): Result | undefined {
    if (end?.kind === 'reply') return this.#takeReply(end.value);
    if (end === undefined) return unknownEnd('This version does not support the response of the metadata leader.');
    return { kind: end.kind, outcome: outcomeOf(end.value) };
  }

  #takeReply({ position, text, parts, more }: ForwardedReply): Result | undefined {
    this.#texts.push(text);
    for (const part of parts) this.#parts.push(part);
    if (more) return undefined;
    try {
      const reply = decodeValue({ text: concatBytes(this.#texts), parts: this.#parts }) as MetadataReply;
      return { kind: 'committed', reply, position: position as MetadataOffset };
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
      return unknownEnd(`The reply of the leader of the metadata cannot be read: ${error.message}.`);
    }
  }
}

function outcomeOf({ code, message }: ForwardedOutcome): ReturnType<typeof outcome> {
  return outcome(code === 0 ? ErrorCode.UNKNOWN_SERVER_ERROR : (code as ErrorCode), message);
}
