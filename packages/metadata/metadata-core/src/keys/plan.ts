/** Plans transactions over keys. */
import { type ProtocolOutcome, success } from '@ottla/base';
import { levelProblem } from '../features/levels.ts';
import { HeapBudget } from '../heap-budget.ts';
import type { MetadataImage } from '../image.ts';
import { keyBytesMax } from '../limits.ts';
import type { Plan, PlanContext } from '../plan-context.ts';
import type { RecordOf } from '../record.ts';
import { replayKeyDeleted, replayKeySet } from '../replay/keys.ts';
import type { CoordinationState } from '../state/coordination-state.ts';
import type { KeyState } from '../state/key.ts';
import { nextRevision, type Revision } from '../state/revision.ts';
import { weighKey } from '../state/weights.ts';
import type { KeyOperation, KeyResult, Transact, TransactReply } from './commands.ts';
import { conditionHolds } from './conditions.ts';
import { putProblem } from './put-problem.ts';
import { replyProblem, resultBytes } from './reply-size.ts';
import { requestProblem, writtenPath } from './request-problem.ts';

/** Runs `operations` if all conditions hold, and `otherwise` if not, like a transaction in etcd. All writes share one revision. */
export function planTransact(image: MetadataImage, command: Transact, context: PlanContext): Plan<TransactReply> {
  const revision = nextRevision(image.coordination.revision);
  const problem = levelProblem(image, 'keys') ?? requestProblem(command, revision);
  if (problem !== undefined) return refused(image, problem);
  const held = command.conditions.every((condition) => conditionHolds(image, condition));
  const bytesMax = Math.min(keyBytesMax, context.node.keyBytesMax ?? keyBytesMax);
  const operations = held ? command.operations : command.otherwise;
  const done = carryOut(image.coordination, operations, { revision, bytesMax });
  if ('problem' in done) return refused(image, done.problem);
  const { records, results } = done;
  const heapRefusal = new HeapBudget(image, context).take('keys', growthBytes(image.coordination, records));
  if (heapRefusal !== undefined) return refused(image, heapRefusal);
  return {
    records,
    reply: {
      outcome: success,
      held,
      revision: records.length > 0 ? revision : image.coordination.revision,
      results,
    },
  };
}

/** The heap that the keys need more after these records. Negative if they need less. */
function growthBytes({ keys }: CoordinationState, records: readonly RecordOf<'keySet' | 'keyDeleted'>[]): number {
  let bytes = 0;
  for (const record of records) {
    const path = record.kind === 'keySet' ? record.key.path : record.path;
    const before = keys.get(path);
    if (before !== undefined) bytes -= weighKey(path, before);
    if (record.kind === 'keySet') bytes += weighKey(path, record.key);
  }
  return bytes;
}

type Done =
  | { readonly records: readonly RecordOf<'keySet' | 'keyDeleted'>[]; readonly results: readonly KeyResult[] }
  | { readonly problem: ProtocolOutcome };

/**
 * Each operation is checked against the state after the earlier ones, so that the limits also hold for all of them
 * together.
 */
function carryOut(
  before: CoordinationState,
  operations: readonly KeyOperation[],
  { revision, bytesMax }: { readonly revision: Revision; readonly bytesMax: number },
): Done {
  const records: RecordOf<'keySet' | 'keyDeleted'>[] = [];
  const results: KeyResult[] = [];
  let state = before;
  let replyBytes = 0;
  for (const [index, operation] of operations.entries()) {
    const result = resultOf(before, operation, revision);
    replyBytes += resultBytes(result);
    const isPut = result.kind === 'put' && result.key !== undefined;
    const problem = (isPut ? putProblem(state, result.key, bytesMax) : undefined) ?? replyProblem(replyBytes);
    if (problem !== undefined) return { problem };
    results.push(result);
    const record = recordOf(result, revision);
    if (record === undefined) continue;
    records.push(record);
    const isLast = index === operations.length - 1;
    if (!isLast) state = record.kind === 'keySet' ? replayKeySet(state, record) : replayKeyDeleted(state, record);
  }
  return { records, results };
}

function resultOf(before: CoordinationState, operation: KeyOperation, revision: Revision): KeyResult {
  const { kind } = operation;
  const path = writtenPath(operation, revision) ?? operation.path;
  const previous = before.keys.get(path);
  if (operation.kind === 'get') return { kind, path, key: previous, previous };
  if (operation.kind === 'delete') return { kind, path, key: undefined, previous };
  const { value, session } = operation;
  return { kind, path, key: writtenKey({ path, value, session }, previous, revision), previous };
}

function recordOf(
  { kind, path, key, previous }: KeyResult,
  revision: Revision,
): RecordOf<'keySet' | 'keyDeleted'> | undefined {
  if (kind === 'put' && key !== undefined) return { kind: 'keySet', key };
  return kind === 'delete' && previous !== undefined ? { kind: 'keyDeleted', path, revision } : undefined;
}

function writtenKey(
  written: Pick<KeyState, 'path' | 'value' | 'session'>,
  previous: KeyState | undefined,
  revision: Revision,
): KeyState {
  const { path, value, session } = written;
  return {
    path,
    value,
    createRevision: previous?.createRevision ?? revision,
    modRevision: revision,
    version: (previous?.version ?? 0) + 1,
    session,
  };
}

function refused(image: MetadataImage, problem: ProtocolOutcome): Plan<TransactReply> {
  const { revision } = image.coordination;
  return { records: [], reply: { outcome: problem, held: false, revision, results: [] } };
}
