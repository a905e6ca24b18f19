/** Checks the keywords of a JSON Schema, and builds its nodes. Definitions that nothing uses are not read. */
import { Budget } from '../budget.ts';
import { isList, isObject, type Json, JsonNumber, type JsonObject, printJson } from '../json-text.ts';
import { excerpt, refuse } from '../schema-error.ts';
import { Documents, type Subschema } from './documents.ts';
import { Patterns } from './patterns.ts';
import { type ArrayNode, below, type JsonNode, keywordOf, type Located, type ObjectNode } from './types.ts';

const types = ['object', 'array', 'string', 'number', 'integer', 'boolean', 'null'];
const boundKeywords = {
  object: ['minProperties', 'maxProperties'],
  array: ['minItems', 'maxItems'],
  string: ['minLength', 'maxLength'],
  number: ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum'],
};

/** Without `type`, these keywords decide the kind of a node. */
const impliedTypes = Object.entries({
  array: [
    ...boundKeywords.array,
    'items',
    'prefixItems',
    'additionalItems',
    'unevaluatedItems',
    'uniqueItems',
    'contains',
  ],
  object: [
    ...boundKeywords.object,
    ...['properties', 'required', 'patternProperties', 'additionalProperties', 'unevaluatedProperties'],
    ...['propertyNames', 'dependencies', 'dependentRequired', 'dependentSchemas'],
  ],
  number: [...boundKeywords.number, 'multipleOf'],
  string: [...boundKeywords.string, 'pattern', 'format'],
});

type RefNode = JsonNode & { kind: 'ref' };

export function buildNodes(document: Json, references: ReadonlyMap<string, Json>): JsonNode {
  return new Builder(document, references).build();
}

class Builder {
  readonly #budget = new Budget();
  readonly #patterns = new Patterns(this.#budget);
  readonly #nodes = new Map<JsonObject, JsonNode>();
  /** A queue instead of recursion, because references form long chains and cycles. */
  readonly #references: [RefNode, Subschema][] = [];
  readonly #documents: Documents;

  constructor(document: Json, references: ReadonlyMap<string, Json>) {
    this.#documents = new Documents(document, references, this.#budget);
  }

  build(): JsonNode {
    const root = this.#node(this.#documents.root);
    for (const [node, target] of this.#references) node.target = this.#node(target);
    for (const [node] of this.#references) shorten(node);
    return root;
  }

  #node(at: Subschema): JsonNode {
    const { source, path } = at;
    this.#budget.spend();
    if (typeof source === 'boolean') return { kind: source ? 'any' : 'nothing', path, source };
    if (!isObject(source)) refuse(path, `a schema must be an object, true or false, not ${excerpt(printJson(source))}`);
    return this.#nodes.getOrInsertComputed(source, () => {
      const parts = this.#parts(at, source);
      const all: JsonNode = { kind: 'combined', criterion: 'allOf', parts, path, source };
      return parts.length > 1 ? all : (parts[0] ?? { kind: 'any', path, source });
    });
  }

  /** One node for each kind of constraint in the schema. A value must meet all of them. */
  #parts(at: Subschema, source: JsonObject): JsonNode[] {
    const where = { path: at.path, source };
    const parts: JsonNode[] = [];
    for (const keyword of isModern(at) ? ['$ref', '$dynamicRef', '$recursiveRef'] : ['$ref']) {
      const reference = textOf(at, keyword);
      if (reference === undefined) continue;
      const node: RefNode = { kind: 'ref', target: undefined, ...where };
      this.#references.push([node, this.#documents.resolve(at, reference)]);
      // Up to draft 7, the keywords beside `$ref` mean nothing.
      if (!isModern(at)) return [node];
      parts.push(node);
    }
    const [constant, negated] = [source.get('const'), this.#child(at, 'not')];
    if (source.has('enum')) parts.push({ kind: 'enum', values: listOf(at, 'enum'), ...where });
    if (constant !== undefined) parts.push({ kind: 'const', values: [constant], ...where });
    if (negated !== undefined) parts.push({ kind: 'not', negated, ...where });
    for (const criterion of ['allOf', 'anyOf', 'oneOf'] as const)
      if (source.has(criterion))
        parts.push({ kind: 'combined', criterion, parts: this.#list(at, criterion), ...where });
    if (['if', 'then', 'else'].filter((keyword) => this.#child(at, keyword) !== undefined).length > 0)
      parts.push({ kind: 'conditional', ...where });
    const type = source.get('type');
    if (isList(type)) {
      const alternatives = Array.from(new Set(type), (name) => this.#typed(at, name));
      return [...parts, { kind: 'combined', criterion: 'anyOf', parts: alternatives, ...where }];
    }
    if (type !== undefined) return [...parts, this.#typed(at, type)];
    const implied = impliedTypes.filter(([, keywords]) => keywords.some((keyword) => source.has(keyword)));
    return [...parts, ...implied.map(([name]) => this.#typed(at, name))];
  }

  #typed(at: Subschema, type: Json): JsonNode {
    const where = { path: at.path, source: at.source };
    if (type === 'null' || type === 'boolean') return { kind: type, ...where };
    if (type === 'object') return this.#object(at);
    if (type === 'array') return this.#array(at);
    if (type === 'string') {
      const pattern = textOf(at, 'pattern');
      if (pattern !== undefined) this.#checkPattern(pattern, below(at.path, 'pattern'));
      return { kind: type, pattern, bounds: boundsOf(at, boundKeywords.string), ...where };
    }
    if (type !== 'number' && type !== 'integer')
      refuse(below(at.path, 'type'), `${excerpt(printJson(type))} is not one of ${types.join(', ')}`);
    const multipleOf = boundsOf(at, ['multipleOf']).get('multipleOf');
    if (multipleOf !== undefined && !(multipleOf > 0 && Number.isFinite(multipleOf)))
      refuse(below(at.path, 'multipleOf'), 'the value must be above 0');
    const bounds = boundsOf(at, boundKeywords.number);
    return { kind: 'number', isInteger: type === 'integer', multipleOf, bounds, ...where };
  }

  #object(at: Subschema): ObjectNode {
    const patterns = this.#named(at, 'patternProperties');
    for (const [pattern, { path }] of patterns) this.#checkPattern(pattern, path);
    this.#child(at, 'propertyNames');
    const [dependentRequired, dependentSchemas] = [new Map<string, string[]>(), new Map<string, JsonNode>()];
    for (const keyword of isModern(at) ? ['dependencies', 'dependentRequired', 'dependentSchemas'] : ['dependencies'])
      for (const [name, member] of this.#members(at, keyword))
        if (isList(member.source)) dependentRequired.set(name, namesOf(member.source, member.path));
        else dependentSchemas.set(name, this.#node(member));
    return {
      kind: 'object',
      path: at.path,
      source: at.source,
      bounds: boundsOf(at, boundKeywords.object),
      properties: this.#named(at, 'properties'),
      required: new Set(namesOf(listOf(at, 'required'), below(at.path, 'required'))),
      patterns,
      additional: this.#unlessTrue(at, 'additionalProperties'),
      unevaluated: isModern(at) ? this.#child(at, 'unevaluatedProperties') : undefined,
      dependentRequired,
      dependentSchemas,
    };
  }

  #array(at: Subschema): ArrayNode {
    const items = keywordOf(at, 'items');
    const hasPrefix = isModern(at) && keywordOf(at, 'prefixItems') !== undefined;
    const itemsAreRest = hasPrefix || (isModern(at) && typeof items === 'boolean');
    const bounds = boundsOf(at, boundKeywords.array);
    if (this.#child(at, 'contains') !== undefined && isModern(at))
      for (const [keyword, value] of [['minContains', 1] as const, ...boundsOf(at, ['minContains', 'maxContains'])])
        bounds.set(keyword, value);
    const unique = keywordOf(at, 'uniqueItems') ?? false;
    if (typeof unique !== 'boolean') refuse(below(at.path, 'uniqueItems'), 'the value must be true or false');
    return {
      kind: 'array',
      path: at.path,
      source: at.source,
      bounds,
      items: itemsAreRest || isList(items) ? undefined : this.#child(at, 'items'),
      tuple: hasPrefix ? this.#list(at, 'prefixItems') : isList(items) ? this.#list(at, 'items') : [],
      additional: this.#unlessTrue(at, itemsAreRest ? 'items' : 'additionalItems'),
      unevaluated: isModern(at) ? this.#child(at, 'unevaluatedItems') : undefined,
      unique,
    };
  }

  #checkPattern(pattern: string, path: string): void {
    if (!this.#patterns.isValid(pattern)) refuse(path, `'${excerpt(pattern)}' is not a regular expression`);
  }

  #child(at: Subschema, keyword: string): JsonNode | undefined {
    const child = this.#documents.child(at, keyword);
    return child === undefined ? undefined : this.#node(child);
  }

  #unlessTrue(at: Subschema, keyword: string): JsonNode | undefined {
    return keywordOf(at, keyword) === true ? undefined : this.#child(at, keyword);
  }

  #list(at: Subschema, keyword: string): JsonNode[] {
    const list = { ...at, source: listOf(at, keyword), path: below(at.path, keyword) };
    return list.source.flatMap((_, index) => this.#child(list, String(index)) ?? []);
  }

  #members(at: Subschema, keyword: string): [string, Subschema][] {
    const [source, path] = [keywordOf(at, keyword), below(at.path, keyword)];
    if (source === undefined) return [];
    if (!isObject(source)) refuse(path, 'the value must be an object');
    return [...source.keys()].map((name) => [name, this.#documents.child({ ...at, source, path }, name) ?? at]);
  }

  #named(at: Subschema, keyword: string): Map<string, JsonNode> {
    return new Map(this.#members(at, keyword).map(([name, member]) => [name, this.#node(member)]));
  }
}

/** Points each reference of a chain at its end. */
function shorten(start: RefNode): void {
  const chain = new Set<RefNode>();
  let end: JsonNode | undefined = start;
  for (; end?.kind === 'ref'; end = end.target) {
    if (chain.has(end)) refuse(start.path, 'the reference leads only to references, in a circle');
    chain.add(end);
  }
  for (const node of chain) node.target = end;
}

const isModern = ({ draft }: Subschema): boolean => draft === '2019-09' || draft === '2020-12';

function textOf(at: Located, keyword: string): string | undefined {
  const value = keywordOf(at, keyword);
  return value === undefined || typeof value === 'string'
    ? value
    : refuse(below(at.path, keyword), 'the value must be a string');
}

function listOf(at: Located, keyword: string): readonly Json[] {
  const value = keywordOf(at, keyword);
  if (value === undefined) return [];
  return isList(value) ? value : refuse(below(at.path, keyword), 'the value must be a list');
}

function namesOf(list: readonly Json[], path: string): string[] {
  return list.map((name) => (typeof name === 'string' ? name : refuse(path, 'the value must be a list of names')));
}

function boundsOf(at: Located, keywords: readonly string[]): Map<string, number> {
  const bounds = new Map<string, number>();
  for (const keyword of keywords) {
    const value = keywordOf(at, keyword);
    // In draft 4, the exclusive keywords are flags of `minimum` and `maximum`.
    if (value === undefined || (typeof value === 'boolean' && keyword.startsWith('exclusive'))) continue;
    if (!(value instanceof JsonNumber)) refuse(below(at.path, keyword), 'the value must be a number');
    const number = Number(value.text);
    if (/^m(?:in|ax)[A-Z]/.test(keyword) && !(Number.isInteger(number) && number >= 0))
      refuse(below(at.path, keyword), 'the value must be a whole number, 0 or more');
    bounds.set(keyword, number);
  }
  return bounds;
}
