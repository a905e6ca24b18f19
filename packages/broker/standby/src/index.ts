export type { StandbyRules } from './core/judge-point.ts';
export { declareStandbyMetrics } from './metrics.ts';
export { NodeStandby } from './node-standby.ts';
