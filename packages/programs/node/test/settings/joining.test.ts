import { expect, test } from 'vitest';
import { joinTargets, laterMembers } from '../../src/settings/joining.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';

test.each([
  ['the first node', '1', '1@a:9094', 'a,b', [], ['b:9094']],
  ['the first node under another name', '1', '1@a.example:9094', '1@a:9094,2@b:9094', [], ['b:9094']],
  ['a later node', '2', '1@a:9094', '1@a:9094,2@b:9094', ['a:9094', 'b:9094'], []],
  ['one of three initial voters', '2', '1@a:9094,2@b:9094,3@c:9094', 'a,b,c', [], []],
  ['a voter that the list omits', '1', '1@a:9094', 'b', ['b:9094'], []],
])('a shared join list gives %s its role', (_, id, voters, join, targets, later) => {
  const texts = {
    'cluster.id': 'pods',
    'node.id': id,
    'metadata.nodes': voters,
    host: '0.0.0.0',
    'advertised.host': 'own',
    join,
  };

  const settings = resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);

  expect(joinTargets(settings)).toEqual(targets);
  expect(laterMembers(settings)).toEqual(later);
});
