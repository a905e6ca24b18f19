export { declareStandbyMetrics } from './metrics.ts';
export { NodeStandby } from './node-standby.ts';
