/** Replies that wait until the local image contains their change, so that clients can read their own writes. */
import type { MetadataOffset } from '@ottla/base';
import type { Result } from '../result.ts';
import { type LeaderRequest, unknownEnd } from './leader-request.ts';

type Committed = Extract<Result, { readonly kind: 'committed' }>;

interface Waiting {
  readonly request: LeaderRequest;
  readonly result: Committed;
  readonly untilMs: number;
}

export class ReadBack {
  #waiting: Waiting[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  add(request: LeaderRequest, result: Committed, untilMs: number): void {
    this.#waiting.push({ request, result, untilMs });
  }

  /** Called when the image contains all entries below this position. Returns the requests whose replies can be returned. */
  reached(position: MetadataOffset): readonly Waiting[] {
    if (this.#waiting.length === 0) return [];
    const due = this.#waiting.filter(({ result }) => result.position < position);
    if (due.length > 0) this.#waiting = this.#waiting.filter(({ result }) => result.position >= position);
    return due;
  }

  /** Removes the requests after their timeout, or all. Their changes are committed, but not in the local image. */
  expired(
    nowMs: number = Number.POSITIVE_INFINITY,
    why: string = notAppliedText,
  ): readonly { readonly request: LeaderRequest; readonly result: Result }[] {
    const over = this.#waiting.filter(({ untilMs }) => untilMs <= nowMs);
    if (over.length > 0) this.#waiting = this.#waiting.filter(({ untilMs }) => untilMs > nowMs);
    return over.map(({ request, result }) => ({ request, result: unknownEnd(unseenText(result.position, why)) }));
  }
}

const notAppliedText = 'This node does not have the change yet; read it from another node, or later from this one.';

function unseenText(position: number, why: string): string {
  return `The command took effect (at position ${position} of the metadata log). ${why}`;
}
