/** The steps of operators that wait until a record has passed all other branches, such as a join of two tables that it changes both. */

interface Step {
  readonly order: number;
  readonly run: () => void;
  isWaiting: boolean;
}

export class PostponedSteps {
  readonly #steps: Step[] = [];
  #waiting = 0;

  get isEmpty(): boolean {
    return this.#waiting === 0;
  }

  /** Returns the function that schedules the step. Steps with a lower `order` run first. */
  add(order: number, run: () => void): () => void {
    const step = { order, run, isWaiting: false };
    this.#steps.push(step);
    this.#steps.sort((one, other) => (one.order < other.order ? -1 : Number(one.order > other.order)));
    return () => {
      if (!step.isWaiting) this.#waiting += 1;
      step.isWaiting = true;
    };
  }

  /** A step may schedule others. */
  run(): void {
    while (this.#waiting > 0) {
      const step = this.#steps.find(({ isWaiting }) => isWaiting) as Step;
      step.isWaiting = false;
      this.#waiting -= 1;
      step.run();
    }
  }
}
