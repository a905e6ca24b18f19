/** The inputs that an application was given, and what the operator has done to them. All checks compare with it. */
import { ok } from 'node:assert/strict';

/**
 * - `kept`: acknowledged, and still in the topic.
 * - `uncertain`: its write has failed, so it may exist or not.
 * - `trimmed`: retention, compaction or DeleteRecords may have removed its record. Its effect must exist all the same.
 * - `removed`: the operator has deleted its topic, or returned that to an earlier point. Effects in other topics may stay.
 * - `undone`: the whole cluster has returned to an earlier point. Only effects outside of the cluster may stay.
 */
export type Fate = 'kept' | 'uncertain' | 'trimmed' | 'removed' | 'undone';

export interface Input {
  readonly id: number;
  readonly key: string;
  fate: Fate;
  /** Only a remedy changes these two, and so only after a message has named the loss or the repetition. */
  mayBeMissing: boolean;
  timesMax: number;
}

export const keys: readonly string[] = ['ada', 'bob', 'cy', 'dan'];

/** The fates of inputs that must have no effect, by the location of the effect. */
const withoutEffect = { topic: ['removed', 'undone'], cluster: ['undone'], outside: [] } as const;

export class Ledger {
  readonly inputs: Input[] = [];

  add(key: string): Input {
    const input: Input = { id: this.inputs.length, key, fate: 'uncertain', mayBeMissing: false, timesMax: 1 };
    this.inputs.push(input);
    return input;
  }

  having(...fates: readonly Fate[]): Input[] {
    return this.inputs.filter(({ fate }) => fates.includes(fate));
  }

  /** The present fates, for `returnTo`. */
  point(): readonly Fate[] {
    return this.inputs.map(({ fate }) => fate);
  }

  returnTo(point: readonly Fate[], fateOfLater: 'removed' | 'undone'): void {
    for (const input of this.inputs) input.fate = point[input.id] ?? fateOfLater;
  }

  trim(): void {
    for (const input of this.having('kept')) input.fate = 'trimmed';
  }

  acceptLoss(): void {
    for (const input of this.having('trimmed')) input.mayBeMissing = true;
  }

  acceptRepetition(): void {
    for (const input of this.inputs) input.timesMax += 1;
  }

  /** Throws unless `effects` has the id of each input once, as far as its fate demands and allows. */
  expectOnce(what: string, effects: readonly number[], location: keyof typeof withoutEffect): void {
    const forbidden: readonly Fate[] = withoutEffect[location];
    const wrong = this.inputs.flatMap(({ id, fate, mayBeMissing, timesMax }) => {
      const times = effects.filter((effect) => effect === id).length;
      const least = (fate === 'kept' || fate === 'trimmed') && !mayBeMissing ? 1 : 0;
      const most = forbidden.includes(fate) ? 0 : timesMax;
      return times < least || times > most ? [`${id} (${fate}) ${times} times`] : [];
    });
    const unknown = effects.filter((effect) => this.inputs[effect] === undefined);
    ok(wrong.length + unknown.length === 0, `${what}: input ${[...wrong, ...unknown].join(', ')}`);
  }
}
