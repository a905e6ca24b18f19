import type { ProtocolOutcome, TopicId } from '@ottla/base';

/** Begins a generation. Does nothing and succeeds if the generation has already begun. */
export interface BeginGeneration {
  readonly kind: 'beginGeneration';
  readonly generation: number;
  /** Milliseconds since 1970. */
  readonly nowMs: number;
}

export interface BeginGenerationReply {
  readonly outcome: ProtocolOutcome;
}

/** Leaders report where their logs ended when the generation began. The first report of a partition counts. */
export interface ReportSharedEnds {
  readonly kind: 'reportSharedEnds';
  readonly ends: readonly SharedEnd[];
}

export interface SharedEnd {
  readonly topicId: TopicId;
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly endOffset: number;
}
