/** Plans changes of client quotas. */
import { ErrorCode, outcome, type ProtocolOutcome, success } from '@ottla/base';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import { itemsPerCommandMax, quotaEntitiesMax, quotaNameCharsMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import { type QuotaEntity, type QuotaPart, quotaKey } from '../state/quota-entity.ts';
import { weighQuota } from '../state/weights.ts';
import type { AlterQuotas, AlterQuotasReply, NamedQuotaPart, QuotaChangeAsked } from './commands.ts';
import { quotaValueProblem } from './quota-names.ts';

type Named = { readonly entity: QuotaEntity } | { readonly problem: string };

/** Accepts or refuses each entry separately. An entry changes the quotas of one entity: a user, a client id, or the pair of both. */
export function planAlterQuotas(
  image: MetadataImage,
  command: AlterQuotas,
  context: PlanContext,
): Plan<AlterQuotasReply> {
  const records: RecordOf<'quotaSet'>[] = [];
  const repeated = repeatedEntities(command);
  const budget = new HeapBudget(image, context);
  let entities = image.quotas.size;
  const entries = command.entries.map(({ parts, changes }, index) => {
    const named = entityOf(parts);
    if ('problem' in named) return refused(ErrorCode.INVALID_REQUEST, named.problem);
    const key = quotaKey(named.entity);
    const problem = repeated.has(key) ? 'The request names this entity more than once.' : changesProblem(changes);
    if (problem !== undefined) return refused(ErrorCode.INVALID_REQUEST, problem);
    const isNew = !image.quotas.has(key) && changes.some(({ value }) => value !== undefined);
    if (index >= itemsPerCommandMax || (isNew && entities >= quotaEntitiesMax))
      return refused(
        ErrorCode.POLICY_VIOLATION,
        `A cluster has at most ${quotaEntitiesMax} entities with quotas, and a request at most ${itemsPerCommandMax}; delete some first.`,
      );
    const heapRefusal = isNew ? budget.take('quotas', weighQuota(key)) : undefined;
    if (heapRefusal !== undefined) return { outcome: heapRefusal };
    if (isNew) entities += 1;
    if (!command.validateOnly) records.push(...recordsOf(image, named.entity, changes));
    return { outcome: success };
  });
  return { records, reply: { entries } };
}

/** The keys of entities that a command contains more than once. These entities are not changed. */
function repeatedEntities({ entries }: AlterQuotas): ReadonlySet<string> {
  const seen = new Set<string>();
  const repeated = new Set<string>();
  for (const { parts } of entries) {
    const named = entityOf(parts);
    if ('problem' in named) continue;
    const key = quotaKey(named.entity);
    if (seen.has(key)) repeated.add(key);
    seen.add(key);
  }
  return repeated;
}

/** The entity that consists of these parts. */
function entityOf(parts: readonly NamedQuotaPart[]): Named {
  let user: QuotaPart;
  let clientId: QuotaPart;
  for (const { type, name } of parts) {
    if (type !== 'user' && type !== 'client-id')
      return { problem: `There are no quotas for "${type.slice(0, 100)}"; name user, client-id, or both.` };
    if ((type === 'user' ? user : clientId) !== undefined) return { problem: `The entity names ${type} twice.` };
    if (name === '') return { problem: `The ${type} has an empty name; omit the name to set the default.` };
    if (name !== null && name.length > quotaNameCharsMax)
      return { problem: `The name of the ${type} has more than ${quotaNameCharsMax} characters.` };
    if (type === 'user') user = name;
    else clientId = name;
  }
  if (user === undefined && clientId === undefined)
    return { problem: 'The entity is empty; name a user, a client-id, or both.' };
  return { entity: { user, clientId } };
}

function changesProblem(changes: readonly QuotaChangeAsked[]): string | undefined {
  const seen = new Set<string>();
  for (const { name, value } of changes) {
    if (seen.has(name)) return `The request changes ${name.slice(0, 100)} twice.`;
    seen.add(name);
    // Deleting a quota that does not exist succeeds, because tools delete every quota that they know.
    const problem = value === undefined ? undefined : quotaValueProblem(name, value);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function recordsOf(
  image: MetadataImage,
  entity: QuotaEntity,
  changes: readonly QuotaChangeAsked[],
): RecordOf<'quotaSet'>[] {
  const before = image.quotas.get(quotaKey(entity))?.limits;
  return changes
    .filter(({ name, value }) => before?.get(name) !== value)
    .map(({ name, value }) => ({ kind: 'quotaSet', entity, name, value }));
}

function refused(code: ErrorCode, sentence: string): { readonly outcome: ProtocolOutcome } {
  return { outcome: outcome(code, sentence) };
}
