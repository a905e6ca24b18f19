/** From a finished topology to the plan of an application. */
import type { Logger } from '@ottla/base';
import type { Graph } from './graph/graph.ts';
import { Plan } from './graph/plan.ts';
import { OrderPlan } from './order/order-plan.ts';

/** Only the whole graph shows which tables need versions. It also logs what is probably a mistake. */
export function planOf(graph: Graph, applicationId: string, logger: Pick<Logger, 'warn'>): Plan {
  const { tablesAhead, racing } = new OrderPlan(new Plan(graph, applicationId));
  for (const spec of tablesAhead) graph.runAhead.get(spec)?.();
  for (const ignored of graph.ignoredOptions) logger.warn('streams.option.unknown', ignored);
  for (const { name } of racing)
    logger.warn('streams.join.racing', {
      in: name,
      reason:
        'its records or rows come from a join by a foreign key, or from a stream that meets a repartitioned copy of itself. During a backlog, a record may then miss a row that has changed since its time, or meet a newer one',
      remedy:
        'instead of a join by a foreign key, join the stream with the first table, and after selectKey with the second one; before a merge, call repartition on both streams. graceMs: 0 accepts the race',
    });
  return new Plan(graph, applicationId);
}
