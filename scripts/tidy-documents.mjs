/** The checks of `tidy.mjs` for documents: their length, the paths in them, and the lists of faults, marks, invariants and limits. */
import { posix } from 'node:path';

const readmeWordsMax = 1000;
/** For guides and operations together. */
const guidesMax = { pages: 100, words: 90_000 };
/** For guides, operations and the reference. */
const manualMax = { words: 240_000, warnings: 25 };
/** The site has room for this many characters on a desktop: see `docs/.vitepress/theme/style.css`. */
const sampleColumnsMax = 120;

/** Returns the problems of a repository, given the paths of its files and a function that reads one. */
export function documentProblems(files, read) {
  const paths = new Set(files.flatMap(withFolders));
  const pages = files.filter((path) => path.endsWith('.md'));
  const code = files.filter((path) => /\.(tsx?|mjs|cjs|proto|py|sh|ya?ml)$/.test(path));
  const repository = { paths, pages, code, read };
  const checks = [lengths, widths, contents, linkForms, namedPages, namedPaths, faults, marks, invariants, limits];
  return checks.flatMap((check) => [...check(repository)]);
}

function withFolders(path) {
  return path === '.' ? [path] : [path, ...withFolders(posix.dirname(path))];
}

/** Words are counted as `wc -w` does. */
function* lengths({ pages, read }) {
  const count = (paths, pattern) => paths.reduce((sum, path) => sum + (read(path).match(pattern)?.length ?? 0), 0);
  const wordsOf = (paths) => count(paths, /\S+/g);
  const guides = pages.filter((path) => /^docs\/(guides|operations)\//.test(path));
  const manual = [...guides, ...pages.filter((path) => path.startsWith('docs/reference/'))];
  const warnings = count(manual, /^ *> \[!(WARNING|CAUTION)\]/gm);
  const location = 'docs/guides and docs/operations';
  const rules = [
    ['README.md', wordsOf(['README.md']), 'words', readmeWordsMax, 'move details to docs/'],
    [location, guides.length, 'pages', guidesMax.pages, 'merge pages by task'],
    [location, wordsOf(guides), 'words', guidesMax.words, 'move rare cases to the reference'],
    ['the manual', warnings, 'warning boxes', manualMax.warnings, 'keep a box only for lost data or open access'],
    ['the manual', wordsOf(manual), 'words', manualMax.words, 'cut what repeats another page'],
  ];
  for (const [name, found, unit, most, advice] of rules)
    if (found > most) yield `${name}: ${found} ${unit}, at most ${most}; ${advice}`;
}

/** Programs and commands fit the page. Output is exempt, because it must stay as it is printed. */
function* widths({ pages, read }) {
  for (const page of pages.filter((path) => path.startsWith('docs/'))) {
    for (const [, language, code] of read(page).matchAll(/^[ >]*```(\w*)[^\n]*\n(.*?)^[ >]*```/gms)) {
      if (language === 'text' || language === 'mermaid') continue;
      const commands = language === 'console' ? code.match(/^ *\$ (.*\\\n)*.*/gm)?.join('\n') : undefined;
      for (const line of (commands ?? code).split('\n').filter(({ length }) => length > sampleColumnsMax))
        yield `${page}: a line of a sample has ${line.length} characters, at most ${sampleColumnsMax}; break it: ${line.trim()}`;
    }
  }
}

/** The sidebar of the site comes from `docs/README.md`, so a page that is missing there cannot be found. */
function* contents({ pages, read }) {
  const entries = [...read('docs/README.md').matchAll(/^- \[.*?\]\((.*?)\)/gm)].map(([, link]) => `docs/${link}`);
  for (const page of pages.filter((path) => /^docs\/\w+\//.test(path) && !entries.includes(path)))
    yield `${page}: no list item of docs/README.md starts with a link to it`;
}

/** `npm run docs` finds dead links. It would accept these: a path from the root, a built file, and an anchor with a capital letter. */
function* linkForms({ pages, read }) {
  const form = /\]\((?!\w+:)(\/|([^)]*\/)?(dist|node_modules|coverage|\.cache)[/)]|[^)]*#[^)]*[A-Z])/;
  for (const page of pages.filter((path) => form.test(read(path))))
    yield `${page}: ${form.exec(read(page))[0]}: link to a committed file by a relative path, with an anchor in lower case`;
}

/** Messages and comments name only pages and headings that exist. */
function* namedPages({ paths, code, read }) {
  const anchorOf = (title) =>
    title
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-');
  const headingsOf = (page) =>
    read(page)
      .replace(/^ *```.*?^ *```/gms, '')
      .match(/(?<=^#+ ).*/gm);
  const named = /(?:"([A-Z][\w ]+)" in |(?<![\w/]))(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g;
  for (const path of code) {
    for (const [name, title, page, anchor] of read(path).matchAll(named)) {
      const isHeading = (one) =>
        !one || headingsOf(page).map(anchorOf).includes(one) || read(page).includes(`<a id="${one}">`);
      if (!paths.has(page) || ![anchor, title && anchorOf(title)].every(isHeading))
        yield `${path}: names ${name}, which does not exist`;
    }
  }
}

/** Paths in backticks exist: from the root, or `src/…` and `test/…` in the README of a package. */
function* namedPaths({ paths, pages, read }) {
  const named = /`((?:packages|proto|scripts|docs|test-e2e|deploy|examples|bench|fuzz|(src|test))\/[\w./-]+?)\/?`/g;
  for (const page of pages) {
    for (const [, path, ofPackage] of read(page).matchAll(named)) {
      if (ofPackage !== undefined && !page.startsWith('packages/')) continue;
      if (!paths.has(path) && !paths.has(posix.join(posix.dirname(page), path)))
        yield `${page}: names ${path}, which does not exist`;
    }
  }
}

/** Each fault number is explained once, and a test names it. */
function* faults({ pages, code, read }) {
  const list = { page: 'docs/internals/faults.md', id: /FAULT-\d+/g, read };
  yield* listed(list, { users: [...code, ...pages], keepers: code.filter(isTest), keeper: 'test' });
}

/** Each mark of a case of the registry, Connect, Streams or the console is explained once, and a test names it. */
function* marks({ code, read }) {
  const list = { page: 'docs/internals/faults.md', id: /\b[RCSU][1-9]\d?\b/g, read };
  yield* listed(list, { users: code, keepers: code.filter(isTest), keeper: 'test' });
}

function isTest(path) {
  return /\.test\.ts$|\/contracts\/|^(test-e2e|fuzz)\//.test(path);
}

/** Each invariant is explained once, and the source names it. Those that only the simulator checks are explained there. */
function* invariants({ pages, code, read }) {
  const source = code.filter((path) => /^packages\/.*\/src\//.test(path) && !path.includes('/simulator/'));
  const list = { page: 'docs/internals/invariants.md', id: /INV-[A-Z\d-]*[A-Z\d]/g, read };
  yield* listed(list, { users: [...source, ...pages], keepers: source, keeper: 'source file' });
}

/** The page has one line `- ID: …` for each id that `users` name, and one of `keepers` names each of these ids. */
function* listed({ page, id, read }, { users, keepers, keeper }) {
  const idsOf = (path) => new Set(read(path).match(id));
  const lines = [...read(page).matchAll(new RegExp(`^- (${id.source}): `, 'gm'))].map(([, name]) => name);
  const kept = new Set(keepers.flatMap((path) => [...idsOf(path)]));
  for (const [index, name] of lines.entries()) {
    if (lines.indexOf(name) !== index) yield `${page}: ${name} has two lines`;
    if (!kept.has(name)) yield `${page}: no ${keeper} names ${name}`;
  }
  for (const path of users) {
    for (const name of idsOf(path)) if (!lines.includes(name)) yield `${path}: ${name} has no line in ${page}`;
  }
}

/** Each limit has a doc comment, which is its documentation. */
function* limits({ code, read }) {
  for (const path of code.filter((file) => /^packages\/.*\/src\/(.*\/)?limits(\/.*)?\.ts$/.test(file))) {
    for (const [, name] of read(path).matchAll(/(?<!\*\/\s*)^export const (\w+)/gm))
      yield `${path}: ${name} has no doc comment; say what it bounds and what happens at the bound`;
  }
}
