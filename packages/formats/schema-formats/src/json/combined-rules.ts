/** The compatibility rules for `allOf`, `anyOf` and `oneOf`. */
import { printJson } from '../json-text.ts';
import type { Findings, Walk } from './findings.ts';
import { type CombinedNode, followed, type JsonNode } from './types.ts';

/** Whether a combination on only one side is harmless: more alternatives in the reader, or more conditions in the writer. */
export function coversOneSided(walk: Walk, reader: JsonNode, writer: JsonNode): boolean {
  if (
    reader.kind === 'combined' &&
    writer.kind !== 'combined' &&
    (reader.parts.length === 1 || reader.criterion !== 'allOf')
  )
    return reader.parts.some((part) => walk.compare(part, writer).length === 0);
  if (
    writer.kind === 'combined' &&
    reader.kind !== 'combined' &&
    (writer.parts.length === 1 || writer.criterion === 'allOf')
  )
    return writer.parts.some((part) => walk.compare(reader, part).length === 0);
  return false;
}

export function compareCombined(found: Findings, reader: CombinedNode, writer: CombinedNode): void {
  const [readsOne, writesOne] = [reader.parts.length === 1, writer.parts.length === 1];
  const isWider =
    reader.criterion === 'anyOf' ||
    (writesOne && (readsOne || reader.criterion === 'oneOf')) ||
    (readsOne && writer.criterion === 'allOf');
  if (reader.criterion !== writer.criterion && !isWider) {
    const reason = `The subschemas are combined as ${reader.criterion} in ${found.reader} and as ${writer.criterion} in ${found.writer}.`;
    found.report('COMBINED_TYPE_CHANGED', found.path, reason, 'Keep the combination as it was.');
    return;
  }
  const [read, written] = [distinct(found.walk, reader), distinct(found.walk, writer)];
  const counts = `${read.size} in ${found.reader} and ${written.size} in ${found.writer}.`;
  if (read.size > written.size && reader.criterion === 'allOf') {
    const remedy = found.ifReaderIsNew('Leave the new condition out.', 'Keep all conditions.');
    found.report('PRODUCT_TYPE_EXTENDED', found.path, `The conditions that a value must meet are ${counts}`, remedy);
  } else if (read.size < written.size && writer.criterion !== 'allOf') {
    const remedy = found.ifReaderIsNew(
      'Keep all alternatives.',
      'Leave the new alternative out, or use the level BACKWARD.',
    );
    found.report('SUM_TYPE_NARROWED', found.path, `The alternatives are ${counts}`, remedy);
  }
  const { unread, unused } = match(found.walk, read, written);
  const [firstUnread] = unread;
  if (firstUnread === undefined || unused.length === 0) return;
  // The subschema of the same kind is probably the changed one, and its problems name the field.
  const changed = unused.find((part) => followed(part).kind === followed(firstUnread).kind);
  if (changed !== undefined) found.descend(changed, firstUnread);
  const reason = `A subschema of ${found.writer} has no subschema of its own in ${found.reader} that accepts its values.`;
  found.report(
    'COMBINED_TYPE_SUBSCHEMAS_CHANGED',
    firstUnread.path,
    reason,
    'Keep the subschema, or change it compatibly.',
  );
}

/** The parts by their content. */
function distinct({ budget }: Walk, { parts, source }: CombinedNode): Map<string, JsonNode> {
  return new Map(
    parts.map((part, index) => {
      // The parts that come from the keywords of one schema differ from each other.
      const key = part.source === source ? `${part.kind} ${index}` : printJson(part.source, 'sorted');
      budget.spend(1 + (key.length >> 6));
      return [key, part];
    }),
  );
}

/** Pairs as many of the writer's parts as possible with distinct, compatible parts of the reader (bipartite matching, Kuhn's algorithm). */
function match(
  walk: Walk,
  read: ReadonlyMap<string, JsonNode>,
  written: ReadonlyMap<string, JsonNode>,
): { unread: JsonNode[]; unused: JsonNode[] } {
  const free = new Set(read.values());
  const owners = new Map<JsonNode, JsonNode>();
  const claim = (reader: JsonNode | undefined, writer: JsonNode): boolean => {
    if (reader === undefined || walk.compare(reader, writer).length > 0) return false;
    free.delete(reader);
    owners.set(reader, writer);
    return true;
  };
  const assign = (writer: JsonNode, visited: Set<JsonNode>): boolean =>
    walk.budget.nested(() => {
      for (const reader of free) if (claim(reader, writer)) return true;
      for (const [reader, owner] of owners) {
        walk.budget.spend();
        if (visited.has(reader) || walk.compare(reader, writer).length > 0) continue;
        if (assign(owner, visited.add(reader))) return claim(reader, writer);
      }
      return false;
    });
  // Unchanged parts go first, so that a long list needs one comparison for each.
  const others = [...written].filter(([key, writer]) => !claim(read.get(key), writer));
  const unread = others.map(([, writer]) => writer).filter((writer) => free.size === 0 || !assign(writer, new Set()));
  return { unread, unused: [...free] };
}
