/**
 * The compatibility rules for objects and arrays. An object is open if it allows any further property, closed if it allows
 * none, and partially open if further properties have a schema.
 */
import { excerpt } from '../schema-error.ts';
import { type Findings, ruleOf } from './findings.ts';
import { type ArrayNode, below, type Container, followed, type JsonNode, keywordOf, type ObjectNode } from './types.ts';

/** What a schema allows for a property or item that it does not list: a subschema, anything (`open`), or nothing (`closed`). */
type Unlisted = JsonNode | 'open' | 'closed';

export function compareObjects(found: Findings, reader: ObjectNode, writer: ObjectNode): void {
  found.walk.budget.spend((reader.properties.size + writer.properties.size) >> 1);
  for (const [name, read] of reader.properties) {
    const written = writer.properties.get(name);
    const hasDefault = keywordOf(read, 'default') !== undefined;
    if (written === undefined) compareAddedProperty(found, name, { reader, writer, read, hasDefault });
    else {
      if (reader.required.has(name) && !writer.required.has(name) && !hasDefault) {
        const reason = `The property is required in ${found.reader} and optional in ${found.writer}.`;
        const remedy = found.ifReaderIsNew('Keep it optional, or give it a "default".', 'Keep it required.');
        found.report('REQUIRED_ATTRIBUTE_ADDED', found.ifReaderIsNew(read.path, written.path), reason, remedy);
      }
      found.descend(read, written);
    }
  }
  for (const [name, written] of writer.properties)
    if (!reader.properties.has(name)) compareRemoved(found, 'property', written, unlistedProperty(found, reader, name));
  compareDependencies(found, reader, writer);
  compareRest(found, 'Properties', reader, writer);
}

function compareAddedProperty(
  found: Findings,
  name: string,
  { reader, writer, read, hasDefault }: { reader: ObjectNode; writer: ObjectNode; read: JsonNode; hasDefault: boolean },
): void {
  const unlisted = unlistedProperty(found, writer, name);
  if (unlisted === 'open' && followed(read).kind === 'any') return;
  if (typeof unlisted !== 'string') compareCovered(found, 'PROPERTY_ADDED', read, unlisted);
  if (reader.required.has(name) && !hasDefault)
    found.report(
      `REQUIRED_PROPERTY_ADDED_TO_${unlisted === 'open' ? 'OPEN' : 'UNOPEN'}_CONTENT_MODEL`,
      read.path,
      `The property is required in ${found.reader} and missing from ${found.writer}.`,
      found.ifReaderIsNew('Make it optional, or give it a "default".', 'Keep the property.'),
    );
  else if (unlisted === 'open')
    found.report(
      `${reader.required.has(name) ? 'REQUIRED_PROPERTY_WITH_DEFAULT' : 'OPTIONAL_PROPERTY'}_ADDED_TO_OPEN_CONTENT_MODEL`,
      read.path,
      `The property is only in ${found.reader}. The object is open in ${found.writer}, so records can have any value under this name.`,
      found.ifReaderIsNew(
        'Close the object with "additionalProperties": false from the first version on.',
        'Keep the property.',
      ),
    );
}

export function compareArrays(found: Findings, reader: ArrayNode, writer: ArrayNode): void {
  found.walk.budget.spend((reader.tuple.length + writer.tuple.length) >> 1);
  if (reader.items !== undefined && writer.items !== undefined) found.descend(reader.items, writer.items);
  else if (reader.items !== undefined) found.stricter('SCHEMA_ADDED', 'items', 'a schema', undefined);
  const unlisted = unlistedOf(writer);
  for (const [index, read] of reader.tuple.entries()) {
    const written = writer.tuple[index];
    if (written !== undefined) found.descend(read, written);
    else if (typeof unlisted !== 'string') compareCovered(found, 'ITEM_ADDED', read, unlisted);
    else if (unlisted === 'open' && followed(read).kind !== 'any')
      found.report(
        'ITEM_ADDED_TO_OPEN_CONTENT_MODEL',
        read.path,
        `The item is only in ${found.reader}. The array is open in ${found.writer}, so records can have any value there.`,
        found.ifReaderIsNew('Leave the item out, or forbid further items from the first version on.', 'Keep the item.'),
      );
  }
  for (const written of writer.tuple.slice(reader.tuple.length))
    compareRemoved(found, 'item', written, unlistedOf(reader));
  if (reader.unique && !writer.unique) found.stricter('UNIQUE_ITEMS_ADDED', 'uniqueItems', 'true', undefined);
  compareRest(found, 'Items', reader, writer);
}

function unlistedOf({ additional, unevaluated }: Container): Unlisted {
  const rest = additional ?? (unevaluated?.kind === 'any' ? undefined : unevaluated);
  return rest === undefined ? 'open' : rest.kind === 'nothing' ? 'closed' : rest;
}

function unlistedProperty(found: Findings, node: ObjectNode, name: string): Unlisted {
  for (const [pattern, schema] of node.patterns) if (found.walk.patterns.matches(pattern, name)) return schema;
  const unlisted = unlistedOf(node);
  // Confluent's registry never counts an object with patterns as open.
  return unlisted === 'open' && node.patterns.size > 0 ? 'closed' : unlisted;
}

function compareRemoved(found: Findings, member: 'property' | 'item', written: JsonNode, unlisted: Unlisted): void {
  const change = `${member.toUpperCase()}_REMOVED`;
  if (typeof unlisted !== 'string') compareCovered(found, change, unlisted, written);
  else if (unlisted === 'closed' && written.kind !== 'nothing')
    found.report(
      `${change}_FROM_CLOSED_CONTENT_MODEL`,
      written.path,
      `The ${member} is only in ${found.writer}, and ${found.reader} allows no further ones.`,
      found.ifReaderIsNew(`Keep the ${member}.`, `Leave the ${member} out, or use the level BACKWARD.`),
    );
}

/** Compares a listed member with the schema that the other side has for unlisted ones. */
function compareCovered(found: Findings, change: string, read: JsonNode, written: JsonNode): void {
  if (!found.descend(read, written)) return;
  const [listed, rest] = change.endsWith('ADDED') ? [read, written] : [written, read];
  found.report(
    `${change}_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`,
    listed.path,
    `Only one schema lists this member; in the other, ${excerpt(rest.path)} applies to it. So ${found.writer} allows more than ${found.reader}.`,
    'Give both the same schema.',
  );
}

function compareDependencies(found: Findings, reader: ObjectNode, writer: ObjectNode): void {
  const report = (rule: string, name: string): void =>
    found.report(
      rule,
      below(below(found.path, 'dependencies'), name),
      `If the property is present, ${found.reader} demands more than ${found.writer}.`,
      'Keep the dependencies as they were.',
    );
  for (const [name, read] of reader.dependentRequired) {
    const [written, own] = [new Set(writer.dependentRequired.get(name)), new Set(read)];
    found.walk.budget.spend(1 + ((read.length + written.size) >> 2));
    const change = written.size === 0 ? 'ADDED' : written.isSubsetOf(own) ? 'EXTENDED' : 'CHANGED';
    if (!read.every((other) => written.has(other))) report(`DEPENDENCY_ARRAY_${change}`, name);
  }
  for (const [name, read] of reader.dependentSchemas) {
    const written = writer.dependentSchemas.get(name);
    found.walk.budget.spend();
    if (written === undefined) report('DEPENDENCY_SCHEMA_ADDED', name);
    else found.descend(read, written);
  }
}

function compareRest(found: Findings, members: 'Properties' | 'Items', reader: Container, writer: Container): void {
  for (const prefix of ['additional', 'unevaluated'] as const) {
    const [read, written, keyword] = [reader[prefix], writer[prefix], prefix + members];
    if (read === undefined || written?.kind === 'nothing') continue;
    const before = written === undefined ? undefined : 'a schema';
    if (read.kind === 'nothing') found.stricter(`${ruleOf(keyword)}_REMOVED`, keyword, 'false', before);
    else if (written === undefined || (prefix === 'unevaluated' && written.kind === 'any' && read.kind !== 'any'))
      found.stricter(`${ruleOf(keyword)}_NARROWED`, keyword, 'a schema', undefined);
    else found.descend(read, written);
  }
}
