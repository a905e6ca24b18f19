/** Pages that list the methods and options of an SDK. The doc comment of each member in the source is its text. */
import ts from 'typescript';
import { page, sentencesOf, table } from './markdown.ts';
import { type Exported, readExports } from './sdk-exports.ts';

export interface MembersPage {
  readonly title: string;
  readonly lead: string;
  /** The `public.ts` of the SDK. */
  readonly entry: string;
  /** The names of exported classes and interfaces, by heading. All exports whose names end in `Options` follow them. */
  readonly sections: Readonly<Record<string, readonly string[]>>;
}

type Member = ts.ClassElement | ts.TypeElement;

export function membersDocument({ title, lead, entry, sections }: MembersPage): string {
  const exported = readExports([entry]).exportsOf(entry);
  const options = exported.map(({ name }) => name).filter((name) => name.endsWith('Options'));
  const parts = Object.entries({ ...sections, Options: options.sort() }).flatMap(([heading, names]) => [
    `## ${heading}`,
    ...names.flatMap((name) => paragraphsOf(name, exported)),
  ]);
  return page(title, lead, ...parts);
}

function paragraphsOf(name: string, exported: readonly Exported[]): string[] {
  const [declaration] = exported.find((one) => one.name === name)?.declarations ?? [];
  if (declaration === undefined || !(ts.isInterfaceDeclaration(declaration) || ts.isClassDeclaration(declaration)))
    throw new Error(`${name} is not an exported class or interface`);
  const bases = declaration.heritageClauses?.flatMap(({ types }) => types.map((base) => base.expression.getText()));
  const about = [commentOf(declaration), bases === undefined ? '' : `It extends \`${bases.join('` and `')}\`.`];
  const members = [...declaration.members].filter(isListed);
  // Overloads share the comment of the first one.
  const rows = [...new Set(members.map(nameOf))].map((member) =>
    rowOf(
      name,
      members.filter((one) => nameOf(one) === member),
    ),
  );
  return [`### ${name}`, about.join(' ').trim(), rows.length === 0 ? '' : table(['name', 'meaning'], rows)].filter(
    (text) => text !== '',
  );
}

function isListed(member: Member): boolean {
  const isImplementation = ts.isMethodDeclaration(member) && member.type?.kind === ts.SyntaxKind.UnknownKeyword;
  return /^\w+$/.test(nameOf(member)) && !isImplementation;
}

function nameOf(member: Member): string {
  return member.name?.getText() ?? '';
}

function rowOf(owner: string, overloads: readonly Member[]): string[] {
  const [first] = overloads as readonly [Member];
  const comment = commentOf(first);
  if (comment === '') throw new Error(`${owner}.${nameOf(first)} needs a doc comment`);
  return [[...new Set(overloads.map(signatureOf))].map((text) => `\`${text}\``).join(', '), comment];
}

/** A method with the names of its parameters, or a property with its type. `Time` and `Size` also accept text, such as `'5s'`. */
export function signatureOf(member: Member): string {
  const nameAndMark = ({ name, questionToken, initializer }: Partial<ts.ParameterDeclaration>): string =>
    `${name?.getText() ?? ''}${(questionToken ?? initializer) === undefined ? '' : '?'}`;
  const parametersOf = ({ parameters }: ts.SignatureDeclaration): string =>
    `(${parameters.map(nameAndMark).join(', ')})`;
  if (ts.isFunctionLike(member)) return nameOf(member) + parametersOf(member);
  const { type, questionToken } = member as ts.PropertySignature;
  const name = `${nameOf(member)}${questionToken === undefined ? '' : '?'}`;
  if (type === undefined) return name;
  const parts = ts.isUnionTypeNode(type) ? [...type.types] : [type];
  const texts = parts
    .filter(({ kind }) => questionToken === undefined || kind !== ts.SyntaxKind.UndefinedKeyword)
    .map((part) => (ts.isParenthesizedTypeNode(part) ? part.type : part))
    .map((part) => (ts.isFunctionTypeNode(part) ? `${parametersOf(part)} => …` : typeText(part)));
  // A size whose released type was `Time` keeps it, but takes no duration.
  return `${name}: ${texts.join(' | ').replace('Duration | ByteSize', 'ByteSize')}`;
}

export function typeText(type: ts.Node): string {
  const text = type
    .getText()
    .replace(/\/\*.*?\*\//gs, '')
    .replace(/\s+/g, ' ')
    .replaceAll('readonly ', '')
    .replace(/(?<=<) | (?=>)/g, '');
  return text.replace(/\bTime\b/g, 'Duration').replace(/\bSize\b/g, 'ByteSize');
}

/** Without tags such as `@example`. */
export function commentOf(node: ts.Node): string {
  const comment = ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc)?.getText() ?? '';
  return sentencesOf(comment.replace(/\* @example.*/s, '').replace(/^ *\*\n/gm, ''));
}
