/**
 * Compares two responses field by field. Elements of a list with an identity (the name of a topic, the index of a
 * partition) are matched by it, because the protocol guarantees no order for them. Others are matched by their
 * position.
 */

/** One field that differs. A side without the element or field has `missing`. */
export interface Difference {
  /**
   * Names of fields, with the identity of elements that are settings or similar: `results.configs[retention.ms].value`.
   */
  readonly path: string;
  readonly kafka: string;
  readonly ottla: string;
}

const missing = Symbol('missing');

/** The fields that identify an element. The first row of which it has a field applies. */
const identities: readonly (readonly string[])[] = [
  ['resourceType', 'resourceName'],
  ['entity'],
  ['entityType'],
  ['apiKey'],
  ['groupId'],
  ['memberId'],
  ['name'],
  ['topic'],
  ['topicName'],
  ['topicId'],
  ['partitionIndex'],
  ['partition'],
  ['index'],
  ['brokerId'],
  ['nodeId'],
  ['replicaId'],
  ['logDir'],
  ['key'],
  ['producerId'],
];
/** Lists whose elements are named in paths, because each element has its own meaning. */
const namedLists = new Set(['configs', 'synonyms', 'apiKeys', 'supportedFeatures', 'finalizedFeatures']);

/** All fields that differ between two normalized responses. */
export function differencesOf(kafka: unknown, ottla: unknown): Difference[] {
  const found: Difference[] = [];
  compare(kafka, ottla, { path: '', field: '' }, found);
  return found;
}

interface FieldPath {
  readonly path: string;
  /** The last name in the path. */
  readonly field: string;
}

function compare(kafka: unknown, ottla: unknown, at: FieldPath, found: Difference[]): void {
  if (Array.isArray(kafka) && Array.isArray(ottla)) compareLists(kafka, ottla, at, found);
  else if (isStructure(kafka) && isStructure(ottla)) {
    for (const name of new Set([...Object.keys(kafka), ...Object.keys(ottla)])) {
      const path = at.path === '' ? name : `${at.path}.${name}`;
      compare(valueAt(kafka, name), valueAt(ottla, name), { path, field: name }, found);
    }
  } else if (kafka !== ottla) found.push({ path: at.path, kafka: textOf(kafka), ottla: textOf(ottla) });
}

function compareLists(kafka: readonly unknown[], ottla: readonly unknown[], at: FieldPath, found: Difference[]): void {
  if (!kafka.some(isStructure) && !ottla.some(isStructure)) {
    const [left, right] = [JSON.stringify(kafka), JSON.stringify(ottla)];
    if (left !== right) found.push({ path: at.path, kafka: left, ottla: right });
    return;
  }
  const [left, right] = [byIdentity(kafka), byIdentity(ottla)];
  for (const identity of new Set([...left.keys(), ...right.keys()])) {
    const path = namedLists.has(at.field) ? `${at.path}[${identity}]` : `${at.path}[]`;
    compare(left.get(identity) ?? missing, right.get(identity) ?? missing, { path, field: at.field }, found);
  }
}

function byIdentity(list: readonly unknown[]): Map<string, unknown> {
  const elements = new Map<string, unknown>();
  for (const [at, element] of list.entries()) {
    const identity = identityOf(element) ?? `at ${at}`;
    let unique = identity;
    for (let again = 2; elements.has(unique); again += 1) unique = `${identity} (${again})`;
    elements.set(unique, element);
  }
  return elements;
}

function identityOf(element: unknown): string | undefined {
  if (!isStructure(element)) return undefined;
  const names =
    identities.find((row) => row.some((name) => (element[name] ?? '') !== '')) ??
    identities.find((row) => row.some((name) => element[name] === ''));
  return names?.map((name) => wordOf(element[name])).join(' ');
}

function wordOf(value: unknown): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function isStructure(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function valueAt(structure: Readonly<Record<string, unknown>>, name: string): unknown {
  return name in structure ? structure[name] : missing;
}

/** Whole elements are reported as present. */
function textOf(value: unknown): string {
  if (value === missing) return 'missing';
  return typeof value === 'object' && value !== null ? 'present' : JSON.stringify(value);
}
