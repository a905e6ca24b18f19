/** The calls of the `Diagnosis` service: a node's health checks for `ottla doctor`, and its recent throughput and lag. */

import { diagnosisService } from '@ottla/rpc';
import { replyOf } from '../proto-values.ts';
import { type Calls, unaryCalls } from '../unary-call.ts';

export const diagnosisCalls: Calls = unaryCalls(diagnosisService, {
  async examineNode(parts, caller) {
    const found = await replyOf(parts.services.diagnosis.examine(caller));
    const { openFilesMax = 0, kafka, disk, ...rest } = found;
    const { syncMs, ...volume } = disk;
    return {
      ...rest,
      openFilesMax,
      disk: { ...volume, syncMicros: syncMs.map((ms) => Math.round(ms * 1000)) },
      kafka: kafka === undefined ? undefined : { host: kafka.host ?? '', port: kafka.port ?? 0 },
    };
  },

  describeHistory(parts, caller, request) {
    return replyOf(parts.services.history.describe(caller, request));
  },
});
