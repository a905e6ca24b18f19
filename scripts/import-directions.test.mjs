import { expect, it } from 'vitest';
import { importProblems } from './import-directions.mjs';

const home = 'packages/broker/log/src';
const problemsOf = (texts) => importProblems(Object.keys(texts), (path) => texts[path]);
const inPackage = (texts) => Object.fromEntries(Object.entries(texts).map(([path, text]) => [`${home}/${path}`, text]));

it.each([
  ['a value', "import { b } from '../a/two.ts';"],
  ['a type', "import type { B } from '../a/two.ts';"],
  ['names on several lines', "import {\n  b, // the other's\n  c,\n} from '../a/two.ts';"],
  ['an export', "export * from '../a/two.ts';"],
  ['an effect', "import '../a/two.ts';"],
  ['a lazy import', "const task = { name: 'x', load: () => import('../a/two.ts') };"],
])('finds a circle of two folders that no file is part of, closed by %s', (_, text) => {
  const texts = { 'a/one.ts': "import { a } from '../b/one.ts';", 'a/two.ts': '', 'b/one.ts': '', 'b/two.ts': text };

  expect(problemsOf(inPackage(texts))).toEqual([expect.stringContaining('in a circle, a/ -(1)-> b/ -(1)-> a/')]);
});

it('finds a circle through a single file in a nested folder, and lists the imports of its lightest step', () => {
  const texts = {
    'deep/a/one.ts': "import { x } from '../shared.ts';",
    'deep/a/two.ts': "import { x } from '../shared.ts';",
    'deep/a/three.ts': '',
    'deep/shared.ts': "import { y } from './a/three.ts';",
  };

  expect(problemsOf(inPackage(texts))).toEqual([
    expect.stringMatching(/^packages\/broker\/log\/src\/deep\/: .*\n +shared\.ts imports a\/three\.ts$/),
  ]);
});

it('accepts a folder between a file that it imports and one that imports it, and ignores comments', () => {
  const texts = {
    'index.ts': "export * from './a/one.ts';",
    'a/one.ts': "import { most } from '../limits.ts';",
    'limits.ts': "/** Read by `import('./a/one.ts')`. */",
  };

  expect(problemsOf(inPackage(texts))).toEqual([]);
});

it.each([
  ['packages/connect/worker/src/a.ts', '@ottla/http', 'programs is above connect'],
  ['packages/sdk/admin/test/a.test.ts', '../../../../test-e2e/lib.ts', 'test-e2e is above packages'],
  ['fuzz/a.ts', '../test-e2e/lib.ts', 'test-e2e is above fuzz'],
  ['test-e2e/a.ts', '../bench/lib.ts', 'bench is above test-e2e'],
  ['packages/sdk/admin/test/a.test.ts', '@ottla/http', undefined],
  ['bench/a.ts', '../test-e2e/lib.ts', undefined],
])('in %s, an import of %s has the problem: %s', (path, name, problem) => {
  const targets = { 'packages/programs/http/src/index.ts': '', 'test-e2e/lib.ts': '', 'bench/lib.ts': '' };

  const problems = problemsOf({ ...targets, [path]: `import { a } from '${name}';` });

  expect(problems).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)]);
});

it('finds an upward import through the URL of a module', () => {
  const texts = {
    'test-e2e/a.ts': "await import(new URL('../scripts/b.mjs', import.meta.url).href);",
    'scripts/b.mjs': '',
  };

  expect(problemsOf(texts)).toEqual([expect.stringContaining('scripts is above test-e2e')]);
});
