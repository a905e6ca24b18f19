/**
 * Checks the repository for problems that no compiler finds: dependencies and references agree, imports run one way,
 * forbidden words are absent, every package has a README, and the documents pass `tidy-documents.mjs`.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { importProblems } from './import-directions.mjs';
import { layers } from './layers.mjs';
import { root } from './run.mjs';
import { documentProblems } from './tidy-documents.mjs';

const problems = [];
const files = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: root,
  encoding: 'utf8',
})
  .split('\n')
  .filter((path) => path !== '' && existsSync(join(root, path)));
const read = (path) => readFileSync(join(root, path), 'utf8');
const generated = (path) => path.includes('/generated/') || path.endsWith('package-lock.json');

checkPackages();
adviseOnLengths();
checkWords();
checkRealms();
checkPauses();
problems.push(...importProblems(files, read), ...documentProblems(files, read));

for (const problem of problems) console.error(problem);
console.log(problems.length === 0 ? `tidy: ${files.length} files read` : `tidy: ${problems.length} problems`);
process.exit(problems.length === 0 ? 0 : 1);

/** The references of a package agree with its dependencies, a pure one can reach nothing else, and each has a README. */
function checkPackages() {
  for (const { path, imports, pure } of layers) {
    const home = `packages/${path}`;
    const { dependencies = {} } = JSON.parse(read(`${home}/package.json`));
    const { references = [], compilerOptions } = JSON.parse(read(`${home}/tsconfig.json`));
    const referenced = references.map((reference) => basename(reference.path)).sort();
    if (String(referenced) !== String(imports.toSorted()))
      problems.push(`${home}/tsconfig.json: references are [${referenced}], but package.json has [${imports}]`);
    if (pure && String(compilerOptions?.types) !== '')
      problems.push(`${home}/tsconfig.json: a pure package sets "types": []`);
    if (pure && Object.keys(dependencies).length !== imports.length)
      problems.push(`${home}/package.json: a pure package has no npm dependency`);
    if (!files.includes(`${home}/README.md`)) problems.push(`${home}: README.md is missing`);
  }
}

/** A long file often has a second job. This is only advice, because a hard limit leads to squeezed code. */
function adviseOnLengths() {
  for (const path of files.filter((file) => /\.(tsx?|mjs|cjs)$/.test(file) && !generated(file))) {
    const lines = read(path).split('\n').length - 1;
    const most = path.includes('/test/') || path.startsWith('test-e2e/') ? 700 : 400;
    if (lines > most) console.log(`advice: ${path} has ${lines} lines; split it if it has more than one job`);
  }
}

/** Words that published files must not contain. */
function checkWords() {
  const banned = [
    [/\b(TODO|FIXME|XXX)\b/, 'finish it or leave it out'],
    [/\.(only|todo)\(/, 'no test is marked with only or todo'],
    [/@ts-(ignore|nocheck)/, 'mend the type'],
    [/registry\.npmjs|repo\.maven|deb\.debian\.org|pypi\.org|files\.pythonhosted/, 'no names of registry hosts'],
    [/\/work\/|\/root\//, 'no paths of one machine'],
  ];
  for (const path of files.filter(
    (file) =>
      /\.(tsx?|mjs|cjs|md|proto|ya?ml|sh|py|json)$/.test(file) && !generated(file) && !file.startsWith('scripts/tidy'),
  )) {
    const text = read(path);
    for (const [pattern, mend] of banned) {
      const found = pattern.exec(text);
      if (found !== null)
        problems.push(`${path}:${text.slice(0, found.index).split('\n').length}: "${found[0]}": ${mend}`);
    }
  }
}

/** Code that calls Node's modules for a library recognizes their errors under Jest too. */
function checkRealms() {
  const callsNode = /^packages\/(foundation\/(base|platform-node)|formats\/rpc|programs\/node|sdk\/client-core)\/src\//;
  for (const path of files.filter((file) => callsNode.test(file) && !file.endsWith('/ottla-error.ts'))) {
    const [found] = /instanceof (Range|Type|Aggregate)?Error\b/.exec(read(path)) ?? [];
    if (found !== undefined) problems.push(`${path}: "${found}" fails across realms; use isError of @ottla/base`);
  }
}

/** The product has one back-off and one sleep. */
function checkPauses() {
  const copies = [
    [
      /Ms\w* \* 2 \*\* \(?[a-zA-Z]|Math\.min\((2 \* [\w.#]+Ms|[\w.#]+Ms \* 2),|Ms \*= 2\b/,
      'use backoffMs or doubledMs',
    ],
    [/\bchance: [\d.]+/, 'clients would retry in step; use chanceOf'],
    [
      /new Promise(<void>)?\(\((\w+)\) => (\{\s*|void )?([\w.#]+\.after\(.*, \2\)|setTimeout\(\2,.*\))(;\s*\})?\)/,
      'use wait',
    ],
  ];
  const exempt = /simulat|\/foundation\/(platform-virtual|testing)\/|\/base\/src\/time\/backoff\.ts$/;
  for (const path of files.filter((file) => /^packages\/.*\/src\/.*\.ts$/.test(file) && !exempt.test(file))) {
    const text = read(path);
    for (const [pattern, mend] of copies) {
      const [found] = pattern.exec(text) ?? [];
      if (found !== undefined) problems.push(`${path}: "${found}": ${mend} of @ottla/base`);
    }
  }
}
