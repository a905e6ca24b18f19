/** What the clients of the schema registry were told, and the rules that later responses must keep. */
import type { RegisteredSchema } from '@ottla/broker';
import type { Violation } from '../checkers/violation.ts';

/** An acknowledged version. `unknown`: a deletion was sent and not acknowledged. */
export interface Registration extends Pick<RegisteredSchema, 'id' | 'subject' | 'version' | 'text'> {
  state: 'live' | 'deleted' | 'removed' | 'unknown';
}

/** The responses of one node about a registration; undefined means "not found". */
export interface Responses {
  readonly byId: RegisteredSchema | undefined;
  readonly byVersion: RegisteredSchema | undefined;
}

export class SchemaHistory {
  readonly registrations: Registration[] = [];
  readonly violations: Violation[] = [];
  readonly #texts = new Map<number, string>();

  /** Records a registration. Checks that its id was not given to another schema, and that its version was not either. */
  acknowledged({ id, subject, version, text }: RegisteredSchema): Registration {
    const meaning = this.#texts.getOrInsert(id, text);
    if (meaning !== text) this.#violate('schema-id-meaning', `id ${id} was given to "${meaning}" and to "${text}"`);
    const same = this.registrations.find((one) => one.subject === subject && one.version === version);
    if (same !== undefined && same.text !== text)
      this.#violate('schema-version-meaning', `${subject} has "${same.text}" and "${text}" as version ${version}`);
    const registration: Registration = { id, subject, version, text, state: 'live' };
    this.registrations.push(registration);
    return registration;
  }

  /** Checks one node's responses about a registration: every node must show each acknowledged change, at once and for ever. */
  responded(host: string, { id, subject, version, text, state }: Registration, { byId, byVersion }: Responses): void {
    const what = `"${text}" (id ${id}, version ${version} of ${subject}) on ${host}`;
    for (const found of [byId, byVersion])
      if (found !== undefined && found.text !== text) this.#violate('schema-id-meaning', `${what} is "${found.text}"`);
    if (state === 'unknown') return;
    if (state !== 'removed' && (byId === undefined || byVersion === undefined))
      this.#violate('schema-missing', `${what} is not found`);
    if (state === 'live' && byVersion?.deleted === true) this.#violate('schema-missing', `${what} is deleted`);
    if (state !== 'live' && byVersion !== undefined && (state === 'removed' || !byVersion.deleted))
      this.#violate('schema-returned', `${what} was ${state}, and is back`);
  }

  /** Checks that each version of a subject is compatible with the one before it, whichever nodes received them. */
  chainRead(versions: readonly RegisteredSchema[]): void {
    for (const [index, { text }] of versions.entries()) {
      const before = versions[index - 1]?.text;
      if (before !== undefined && !follows(text, before))
        this.#violate('schema-unchecked', `"${text}" was accepted after "${before}"`);
    }
  }

  #violate(invariant: string, message: string): void {
    this.violations.push({ invariant, message });
  }
}

/** The schemas of the simulation are `NAME` or `NAME after NAME`. The second kind is compatible only with that schema. */
export function follows(text: string, before: string): boolean {
  return !text.includes(' after ') || text.endsWith(` after ${nameOf(before)}`);
}

export function nameOf(text: string): string {
  return text.replace(/ .*/, '');
}
