import { graphOf } from '../../src/dsl/topology.ts';
import { Plan } from '../../src/graph/plan.ts';
import type { Topology } from '../../src/index.ts';
import { OrderPlan } from '../../src/order/order-plan.ts';

/** The joins of which the application warns at its start. */
export function racingJoinsOf(topology: Topology): string[] {
  return new OrderPlan(new Plan(graphOf(topology), 'app')).racing.map(({ name }) => name);
}
