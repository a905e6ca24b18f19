import type { Metrics } from '@ottla/base';

/** `read` returns undefined on a node that does not coordinate its site. */
export function declareStandbyMetrics(
  metrics: Metrics,
  read: () => { readonly phase: string; readonly ageMs: number } | undefined,
): void {
  const help =
    "The age of the standby's newest recovery point; a disaster would lose any newer writes. One broker of each site reports it. If there is no recovery point yet, this is the time spent waiting for one.";
  metrics.reading({ name: 'ottla_standby_point_age_seconds', help, labels: ['phase'] }, (report) => {
    const state = read();
    if (state !== undefined) report(state.ageMs / 1000, state.phase);
  });
}
