/** The planner: a pure function from a file and the state of a cluster to the changes that make them agree. */
import { assert } from '@ottla/base';
import type { Problem } from '../apply-error.ts';
import type { ClusterFile, ClusterState } from '../model.ts';
import { planAcls, planQuotas } from './access.ts';
import type { Change } from './change.ts';
import { type Pruning, planPruning } from './prune.ts';
import { planResources } from './resources.ts';
import { planSchedules } from './schedules.ts';
import { planSchemas } from './schemas.ts';

export interface Plan {
  /** In the order of execution. None may be made if there is a problem. */
  readonly changes: readonly Change[];
  readonly notes: readonly string[];
  readonly problems: readonly Problem[];
}

/**
 * Schemas come before topics, which may demand them. New ACLs come late, because they can take rights from the user who
 * applies them. Deletions come last, so an ACL is replaced without a gap, and a failure before them deletes nothing.
 */
export function planChanges(file: ClusterFile, state: ClusterState, pruning: Pruning): Plan {
  const items = [
    ...planSchemas(file, state.registry),
    ...planResources(file, state),
    ...planSchedules(file, state),
    ...planQuotas(file, state),
    ...planAcls(file, state),
    ...planPruning(file, state, pruning),
  ];
  const changes = items.filter((item) => 'action' in item);
  for (const { action, kind, steps } of changes) {
    assert(steps.length > 0, 'a change has a step');
    if (action !== 'delete') continue;
    assert(pruning.prefixes.length > 0, 'an object is deleted only within a named scope');
    assert(kind !== 'topic' || pruning.deletesTopics, 'a topic is deleted only on request');
  }
  return {
    changes,
    notes: items.filter((item) => 'note' in item).map(({ note }) => note),
    problems: items.filter((item) => 'message' in item),
  };
}
