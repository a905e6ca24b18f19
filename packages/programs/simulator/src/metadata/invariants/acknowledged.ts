/** INV-META-SIM-6: acknowledged changes exist at the end, refused ones do not, and assigned ids are unique. */
import { type MetadataImage, topicByName } from '@ottla/metadata-core';
import type { Report } from '../../checkers/violation.ts';

export class Acknowledged {
  readonly #topics = new Map<string, 'committed' | 'refused'>();
  readonly #given = new Map<string, string>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  topic(name: string, what: 'committed' | 'refused'): void {
    this.#topics.set(name, what);
  }

  /** Records that something unique, such as a broker epoch, was assigned to a client. Reports it if it was assigned before. */
  given(what: string, to: string): void {
    const other = this.#given.get(what);
    if (other !== undefined) this.#report('acknowledged', `${what} was given to ${other} and to ${to}`);
    this.#given.set(what, to);
  }

  check(image: MetadataImage): void {
    for (const [name, what] of this.#topics) {
      const isThere = topicByName(image, name) !== undefined;
      if (isThere !== (what === 'committed'))
        this.#report('acknowledged', `topic ${name} was ${what} and ${isThere ? 'is there' : 'is gone'}`);
    }
  }
}
