/** The metrics of the balancer. Only the metadata leader has the gauges, and only while the mode is not `off`. */
import type { Metrics } from '@ottla/base';
import { type BalancerStatus, balancerStates, moveReasons } from '@ottla/metadata-core';
import type { Balancer } from '../balancer/balancer.ts';

type Report = (value: number, ...labelValues: readonly string[]) => void;

export function declareBalancerMetrics(metrics: Metrics, balancer: Pick<Balancer, 'lastStatus' | 'onBegun'>): void {
  const reading = (
    options: { readonly name: string; readonly help: string; readonly labels?: readonly string[] },
    read: (status: BalancerStatus, report: Report) => void,
  ): void =>
    metrics.reading(options, (report) => {
      if (balancer.lastStatus !== undefined) read(balancer.lastStatus, report);
    });
  reading(
    {
      name: 'ottla_balancer_state',
      help: "1 for the balancer's current state (paused, stopped, moving, blocked, waiting or idle), and 0 for the others. Only the metadata leader reports it.",
      labels: ['state'],
    },
    (status, report) => {
      for (const state of balancerStates) if (state !== 'off') report(Number(state === status.state), state);
    },
  );
  reading(
    {
      name: 'ottla_balancer_moves',
      help: "The balancer's replica moves, by state: copying, stalled or planned. A plan lists at most 100 moves.",
      labels: ['state'],
    },
    ({ moves }, report) => {
      for (const state of ['copying', 'stalled', 'planned'])
        report(moves.filter((move) => move.state === state).length, state);
    },
  );
  reading(
    { name: 'ottla_balancer_lost_replicas', help: 'Replicas on lost brokers that are still waiting to be replaced.' },
    ({ lostReplicas }, report) => report(lostReplicas),
  );
  reading(
    {
      name: 'ottla_balancer_blocked_repairs',
      help: 'Replicas on lost brokers that cannot be replaced at the moment, including when the balancer is paused or stopped.',
    },
    ({ blockedRepairs }, report) => report(blockedRepairs),
  );
  const begun = metrics.counter({
    name: 'ottla_balancer_moves_total',
    help: 'Replica moves that the balancer on this node has started, by reason: repair, disk, rack, topic or bytes.',
    labels: ['reason'],
  });
  for (const reason of moveReasons) begun.add(0, { reason });
  balancer.onBegun = (reason) => begun.add(1, { reason });
}
