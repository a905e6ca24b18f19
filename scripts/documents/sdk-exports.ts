/** The declarations that each import of the package exports. It follows the `export` statements, which needs no type checker. */
import { posix } from 'node:path';
import ts from 'typescript';
import { filesOf, read } from './markdown.ts';

export interface Exported {
  readonly name: string;
  readonly declaration: ts.Statement;
}

export interface SdkImport {
  /** Such as `ottla/queue`. */
  readonly specifier: string;
  readonly path: string;
  readonly exported: readonly Exported[];
}

/** The root also exports the parts of the command line. These names are for programs. */
const namesOfRoot = /^([sS]tart)?(Node|Cluster)(Options)?$/;

const indexFiles = filesOf('packages/*/*/src/index.ts');
const exportsByPath = new Map<string, Exported[]>();

/** In the order of `package.json`, with the root last. */
export function sdkImports(): SdkImport[] {
  const { exports } = JSON.parse(read('package.json')) as { exports: Record<string, { '@ottla/source'?: string }> };
  const all = Object.entries(exports).flatMap(([entry, { '@ottla/source': source }]) => {
    if (source === undefined) return [];
    const path = posix.normalize(source);
    const exported = exportsOf(path).filter(({ name }) => entry !== '.' || namesOfRoot.test(name));
    return [{ specifier: posix.join('ottla', entry), path, exported }];
  });
  return all.sort((left, right) => Number(left.specifier === 'ottla') - Number(right.specifier === 'ottla'));
}

export function exportsOf(path: string): Exported[] {
  const found =
    exportsByPath.get(path) ??
    ts
      .createSourceFile(path, read(path), ts.ScriptTarget.Latest, true)
      .statements.flatMap((one) => (ts.isExportDeclaration(one) ? reexportsOf(path, one) : declaredBy(one)));
  exportsByPath.set(path, found);
  return found;
}

function reexportsOf(path: string, { moduleSpecifier, exportClause }: ts.ExportDeclaration): Exported[] {
  const from = moduleSpecifier?.getText().slice(1, -1) ?? '';
  const source = from.startsWith('.')
    ? posix.join(path, '..', from)
    : indexFiles.find((file) => from === `@ottla/${file.split('/')[2]}`);
  const all = source === undefined ? [] : exportsOf(source);
  if (exportClause === undefined || !ts.isNamedExports(exportClause)) return all;
  return exportClause.elements.flatMap(({ name, propertyName = name }) =>
    all.filter((one) => one.name === propertyName.text).map(({ declaration }) => ({ name: name.text, declaration })),
  );
}

function declaredBy(declaration: ts.Statement): Exported[] {
  const [, name] =
    /^export (?:abstract |async )?(?:class|interface|type|const|function\*?) (\w+)/.exec(declaration.getText()) ?? [];
  return name === undefined ? [] : [{ name, declaration }];
}

/** The public members of a class or an interface. */
export function membersOf(declaration: ts.Statement): (ts.ClassElement | ts.TypeElement)[] {
  if (!ts.isClassDeclaration(declaration) && !ts.isInterfaceDeclaration(declaration)) return [];
  const own = [...declaration.members].filter(({ name }) => name !== undefined && ts.isIdentifier(name));
  const base = inlineBaseOf(declaration);
  return base === undefined ? own : [...membersOf(base), ...own];
}

/** A base class with the tag `@inline` has no section, so its members are listed with those of the derived class. */
export function inlineBaseOf(declaration: ts.ClassDeclaration | ts.InterfaceDeclaration): ts.Statement | undefined {
  const name = declaration.heritageClauses?.[0]?.types[0]?.expression.getText();
  if (name === undefined) return undefined;
  const { text, fileName } = declaration.getSourceFile();
  const [, from] = new RegExp(`^import \\{ ${name} \\} from '(\\..*)'`, 'm').exec(text) ?? [];
  const exported = from === undefined ? [] : exportsOf(posix.join(fileName, '..', from));
  const base = exported.find((one) => one.name === name)?.declaration;
  return base !== undefined && commentOf(base).text.includes('@inline') ? base : undefined;
}

/** The doc comment, and the code after each `@example` in it. */
export function commentOf(node: ts.Node): { readonly text: string; readonly examples: readonly string[] } {
  const comment = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.getText() ?? '';
  const [text = '', ...examples] = comment.replace(/\*\/$/, '').split(/\* @example\b/);
  return { text, examples: examples.map((code) => code.replace(/^ *\* ?(```\w*)?/gm, '').trim()) };
}
