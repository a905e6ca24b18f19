import { expect, it } from 'vitest';
import { type Pair, SortedPairs } from '../src/collections/sorted-pairs.ts';
import { randomOf } from './rig.ts';

it('sorted pairs agree with a sorted array while they grow and shrink', () => {
  const draw = randomOf(1);
  const pairs = new SortedPairs();
  const model: Pair[] = [];
  const order = (one: Pair, other: Pair): number => one[0] - other[0] || one[1] - other[1];

  for (let step = 1; step <= 4_000; step += 1) {
    const pair: Pair = [draw(300), (step * 7_919) % 4_001];
    if (step <= 2_000) {
      pairs.add(...pair);
      model.push(pair);
    } else pairs.delete(...model.splice(draw(model.length), 1)[0]!);
    if (step % 100 !== 0) continue;

    model.sort(order);
    expect(pairs.first).toEqual(model[0]);
    expect([...pairs.downFrom(...pair)]).toEqual(model.filter((one) => order(one, pair) <= 0).reverse());
  }
});
