/** The requests of one stream that wait for their result, so that all can be cancelled when the stream is lost. */
import { type Cancel, nothingToCancel } from '@ottla/partitions';

interface Place {
  cancel: Cancel;
  finished: boolean;
}

export class WaitingRequests {
  readonly #places = new Set<Place>();

  /**
   * Starts a request. `start` receives a function to call when the request is complete, and returns how to cancel it.
   */
  begin(start: (finished: () => void) => Cancel): void {
    const place: Place = { cancel: nothingToCancel, finished: false };
    place.cancel = start(() => {
      place.finished = true;
      this.#places.delete(place);
    });
    if (!place.finished) this.#places.add(place);
  }

  /** Cancels all. */
  cancelAll(): void {
    for (const place of this.#places) place.cancel();
    this.#places.clear();
  }
}
