/** The pages and sections of the manual that the package contains. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

export interface Topic {
  /** `operations/runbook-nodes` for a page, and `operations/runbook-nodes#a-lost-node` for a section. */
  readonly name: string;
  readonly title: string;
  /** Markdown. */
  readonly lines: readonly string[];
}

const folders = ['guides', 'operations', 'reference'];

/** The other installed documents, from the manual's folder. Only a link finds one, so that their headings make no name ambiguous. */
export const linkedFiles: readonly string[] = [
  '../README.md',
  '../CHANGELOG.md',
  '../SECURITY.md',
  'README.md',
  'performance/README.md',
  'performance/tables.md',
];

/** For a section that was a page, the name under which a released message or manifest refers to it. */
const formerNames: Readonly<Record<string, string>> = {
  'operations/restore#restore-a-cluster-in-kubernetes': 'operations/restore-kubernetes',
};

/** Each page, followed by its sections. */
export function readTopics(): readonly Topic[] {
  const root = docsFolder();
  return folders
    .flatMap((folder) => readdirSync(new URL(folder, root)).map((file) => `${folder}/${file}`))
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) => topicsOf(path.slice(0, -'.md'.length), readFileSync(new URL(path, root), 'utf8')));
}

/** The page or section of `linkedFiles` that a link leads to, such as `../../SECURITY.md`. Case matters: `security.md` is a guide. */
export function linkedTopic(link: string): Topic | undefined {
  const name = link.replace(/^(\.\.?\/)+/, '');
  const [path = ''] = name.split('#');
  const file = [`../${path}`, path.replace(/^docs\//, ''), `performance/${path}`].find((one) =>
    linkedFiles.includes(one),
  );
  if (file === undefined) return undefined;
  return topicsOf(path, readFileSync(new URL(file, docsFolder()), 'utf8')).find((one) => one.name === name);
}

function docsFolder(): URL {
  // The first path is from the bundle, and the second one from this module.
  const root = ['../docs/', '../../../../../docs/']
    .map((path) => new URL(path, import.meta.url))
    .find((url) => folders.every((folder) => existsSync(new URL(folder, url))));
  if (root === undefined) throw new Error('this installation has no folder docs; install the package ottla again');
  return root;
}

/** Takes the end of a name, a link as the pages have it, or a heading. A page with that name comes before headings. */
export function topicsNamed(topics: readonly Topic[], typed: string): readonly Topic[] {
  const name = typed.replace(/^(\.\.?\/|docs\/)+|\.md(?=#|$)/g, '').toLowerCase();
  const named = topics.filter((topic) => namesOf(topic).some((one) => `/${one}`.endsWith(`/${name}`)));
  return named.length > 0 ? named : topics.filter(({ title }) => anchorOf(title) === anchorOf(typed));
}

/** Installed alert rules link to `runbook.md#alerts`, so each section of the runbook also has a name below its index. */
function namesOf({ name }: Topic): readonly string[] {
  return [name, formerNames[name] ?? name.replace(/^\w+\/runbook-\w+#/, 'operations/runbook#')];
}

export function anchorOf(title: string): string {
  return title
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

function topicsOf(page: string, text: string): Topic[] {
  const lines = text.trimEnd().split(/\r?\n/);
  const headings: { readonly index: number; readonly level: number; readonly title: string }[] = [];
  let isInCode = false;
  for (const [index, line] of lines.entries()) {
    if (line.trimStart().startsWith('```')) isInCode = !isInCode;
    const [, marks, title = ''] = /^(#+) (.*)/.exec(line) ?? [];
    if (marks !== undefined && !isInCode) headings.push({ index, level: marks.length, title });
  }
  return headings.map(({ index, level, title }) => ({
    name: level === 1 ? page : `${page}#${anchorOf(title)}`,
    title,
    lines: lines.slice(index, headings.find((next) => next.index > index && next.level <= level)?.index),
  }));
}
