/**
 * Generated histories. Those of a correct register with overlapping calls are always valid. After one response was
 * changed, the search must have the same result as a test of every order.
 */
import { createSeededRandomness, runsOneSeed, type SeededRandomness, withSeeds } from '@ottla/testing';
import { expect, test } from 'vitest';
import { checkLinearizability, checkRevisions, type KeyCall, type KeyView } from '../../../src/index.ts';
import { get, path, put, remove, swap } from './histories.ts';

/** Runs calls one after another, each with a time span that overlaps with its neighbours. */
function registerHistory(chance: SeededRandomness, count: number): readonly KeyCall[] {
  let key: KeyView | null = null;
  let revision = 0;
  return Array.from({ length: count }, (_, index): KeyCall => {
    const [from, to] = [index * 10 - chance.below(35), index * 10 + 1 + chance.below(35)];
    const before: KeyView | null = key;
    const isLost = chance.chance(0.2);
    const ended = (held = true) => (isLost ? undefined : { revision, before, held });
    const action = chance.below(4);
    const value = `v${index}`;
    if (action === 0) return get(from, to, revision, before);
    if (action === 1) {
      if (before !== null) revision += 1;
      key = null;
      return remove(from, to, ended());
    }
    const version = action === 2 ? (before?.version ?? 0) : chance.below(3);
    const isHeld = version === (before?.version ?? 0);
    if (isHeld) {
      revision += 1;
      key = written(before, value, revision);
    }
    if (action === 2) return put(value, from, to, ended());
    return {
      ...swap(value, version, [from, to], { revision, before, held: isHeld }),
      ...(isLost ? { returned: undefined } : {}),
    };
  });
}

function written(before: KeyView | null, value: string, revision: number): KeyView {
  const { version = 0, createRevision = revision } = before ?? {};
  return { value, version: version + 1, createRevision, modRevision: revision };
}

/** Changes one response: another version, another key, or another result of a condition. */
function changed(history: readonly KeyCall[], chance: SeededRandomness): readonly KeyCall[] {
  const at = chance.below(history.length);
  return history.map((call, index) => (index === at ? changedCall(call, history, chance) : call));
}

function changedCall(call: KeyCall, history: readonly KeyCall[], chance: SeededRandomness): KeyCall {
  if (call.returned === undefined) return call;
  const { answer: result, at } = call.returned;
  const seen = history.flatMap(({ returned }) => (returned?.answer.kind === 'get' ? [returned.answer.key] : []));
  const other = chance.pick([null, ...seen]);
  if (result.kind === 'get') return { ...call, returned: { at, answer: { ...result, key: other } } };
  if (result.kind !== 'transact' || result.before.length === 0) return call;
  return { ...call, returned: { at, answer: { ...result, before: [other] } } };
}

/** Tests every order, with a separate model of one key that has only values and versions. */
function tryAll(history: readonly KeyCall[]): boolean {
  const go = (left: readonly KeyCall[], key: readonly [value: string, version: number] | null): boolean => {
    if (left.every(({ returned }) => returned === undefined)) return true;
    return left.some((call) => {
      const mustWait = left.some((other) => other !== call && (other.returned?.at ?? Infinity) < call.calledAt);
      const next = mustWait ? undefined : plainly(call, key);
      return (
        next !== undefined &&
        go(
          left.filter((other) => other !== call),
          next.key,
        )
      );
    });
  };
  return go(history, null);
}

function plainly(
  { request, returned }: KeyCall,
  key: readonly [string, number] | null,
): { readonly key: readonly [string, number] | null } | undefined {
  const isKey = (view: KeyView | null | undefined): boolean =>
    view === null || view === undefined ? key === null : key?.[0] === view.value && key[1] === view.version;
  const result = returned?.answer;
  if (request.kind === 'get') return result?.kind === 'get' && isKey(result.key) ? { key } : undefined;
  if (request.kind !== 'transact') return undefined;
  const [condition] = request.conditions;
  const held = condition === undefined || (condition.of === 'version' && condition.number === (key?.[1] ?? 0));
  if (result?.kind === 'transact' && result.held !== held) return undefined;
  if (!held) return { key };
  if (result?.kind === 'transact' && !isKey(result.before[0])) return undefined;
  const [operation] = request.operations;
  if (operation?.kind === 'put') return { key: [operation.value, (key?.[1] ?? 0) + 1] };
  return { key: null };
}

/** Removes the revisions, which the test of every order ignores. */
function plain(history: readonly KeyCall[]): readonly KeyCall[] {
  const flat = <View extends KeyView | null>(view: View): View =>
    view === null ? view : { ...view, modRevision: 0, createRevision: 0 };
  return history.map((call): KeyCall => {
    const result = call.returned?.answer;
    if (call.returned === undefined || result === undefined || result.kind === 'list') return call;
    if (result.kind === 'get')
      return { ...call, returned: { ...call.returned, answer: { ...result, revision: 0, key: flat(result.key) } } };
    return {
      ...call,
      returned: { ...call.returned, answer: { ...result, revision: 0, before: result.before.map(flat) } },
    };
  });
}

test('every history of a correct register is linearizable, for any length and overlap of calls', async () => {
  await withSeeds(60, (seed) => {
    const history = registerHistory(createSeededRandomness(seed), 150);

    expect(checkLinearizability(history).kind).toBe('linearizable');
    expect(checkRevisions(history)).toEqual([]);
  });
});

test('with one changed result, the search agrees with a test of every order', async () => {
  let bad = 0;
  await withSeeds(400, (seed) => {
    const chance = createSeededRandomness(seed);
    const history = plain(changed(registerHistory(chance, 7), chance));
    const isGood = tryAll(history);
    if (!isGood) bad += 1;

    expect(checkLinearizability(history).kind, JSON.stringify(history)).toBe(isGood ? 'linearizable' : 'illegal');
  });

  if (runsOneSeed()) return;
  expect(bad).toBeGreaterThan(40);
});

test('an impossible result is also found in a long history', async () => {
  await withSeeds(30, (seed) => {
    const history = registerHistory(createSeededRandomness(seed), 100);
    const end = 100 * 10 + 100;
    const ghost = get(end, end + 1, 1000, { value: 'ghost', version: 1, createRevision: 1000, modRevision: 1000 });

    expect(checkLinearizability([...history, ghost], { statesMax: 1_000 }).kind).not.toBe('linearizable');
    expect(checkRevisions([...history, ghost])).toContainEqual(expect.stringContaining(path));
  });
});
