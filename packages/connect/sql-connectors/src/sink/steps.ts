/** Combines rows into few statements that have the same result as one statement for each row. */
import type { Raw } from '../database.ts';
import type { Row } from './rows.ts';
import type { Action, Target } from './writer.ts';

export interface Step {
  action: Action;
  readonly target: Target;
  readonly rows: (readonly Raw[])[];
}

/**
 * Splits the rows into rounds in which no key occurs twice, and groups each round into statements. So the changes of a key keep their
 * order. A row is left out if a later one replaces it completely.
 */
export function stepsOf(rows: readonly Row[]): Step[] {
  const steps: Step[] = [];
  let round: (Row | undefined)[] = [];
  let tables = new Map<string, Map<Raw, number>>();
  const hasDeletes = rows.some(({ action }) => action === 'delete');
  for (const row of rows) {
    if (row.action === 'truncate') {
      addSteps(round, steps);
      addSteps([row], steps);
      [round, tables] = [[], new Map<string, Map<Raw, number>>()];
      continue;
    }
    if (row.target.keyLength === 0 || (row.action === 'insert' && !hasDeletes)) {
      round.push(row);
      continue;
    }
    const key = keyOf(row);
    const index = tables.get(row.target.table)?.get(key);
    const earlier = index === undefined ? undefined : round[index];
    if (index !== undefined && earlier !== undefined) {
      if (replaces(row, earlier)) round[index] = undefined;
      else {
        addSteps(round, steps);
        [round, tables] = [[], new Map<string, Map<Raw, number>>()];
      }
    }
    const indexes = tables.get(row.target.table) ?? new Map<Raw, number>();
    if (indexes.size === 0) tables.set(row.target.table, indexes);
    indexes.set(key, round.push(row) - 1);
  }
  addSteps(round, steps);
  return steps;
}

function replaces(row: Row, earlier: Row): boolean {
  if (row.action === 'delete') return true;
  if (row.target !== earlier.target) return false;
  return row.action === 'upsert' || row.action === 'create' || (row.action === 'update' && earlier.action === 'update');
}

/** No two rows of a round have the same key. Deletes go first, because they free unique values. */
function addSteps(round: readonly (Row | undefined)[], steps: Step[]): void {
  const own: Step[] = [];
  let step: Step | undefined;
  for (const row of round) {
    if (row === undefined) continue;
    if (step === undefined || !fits(row, step)) step = own.find((one) => fits(row, one));
    if (step === undefined) {
      step = { action: row.action, target: row.target, rows: [] };
      own.push(step);
    }
    if (row.action === 'upsert') step.action = 'upsert';
    step.rows.push(row.values);
  }
  steps.push(...own.filter(({ action }) => action === 'delete'), ...own.filter(({ action }) => action !== 'delete'));
}

function fits({ target, action }: Row, step: Step): boolean {
  return target === step.target && (action === 'update') === (step.action === 'update');
}

function keyOf({ target, values }: Row): Raw {
  const [first = null] = values;
  if (target.keyLength === 1 && typeof first === 'string') return first;
  return JSON.stringify(
    values
      .slice(0, target.keyLength)
      .map((value) => (value instanceof Uint8Array ? Buffer.from(value).toString('hex') : value)),
  );
}
