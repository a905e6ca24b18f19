/** The checks of the command about the two sites. */
import {
  type ChangeStandby,
  type OtherSite,
  type SeenPrimary,
  type SetAsideRange,
  type StagedTopic,
  type StandbyChange,
  type StandbyPoint,
  sitePhases,
} from '@ottla/metadata-core';
import { bytes, type Check, fields, flag, integer, kinds, list, maybe, named, one, text } from './check.ts';

type Change<Kind> = Extract<StandbyChange, { readonly kind: Kind }>;

const other = fields<OtherSite>({ clusterId: text, addresses: text, connection: text });
const topic = fields<StagedTopic>({ topicId: named, name: text, partitions: integer, replicationFactor: integer });
const point = fields<StandbyPoint>({
  takenAtMs: integer,
  isFinal: flag,
  generation: integer,
  incomplete: list(text),
  isOneNode: maybe(flag),
  pairProof: maybe(text),
});
const seen = fields<SeenPrimary>({ serial: integer, generation: integer });
const range = fields<SetAsideRange>({
  topic: text,
  partition: integer,
  startOffset: integer,
  endOffset: integer,
  records: integer,
  nodeId: integer,
  path: text,
});

export const changeStandby: Check<ChangeStandby> = fields<ChangeStandby>({
  kind: one('changeStandby'),
  version: integer,
  change: kinds<StandbyChange>({
    pair: fields<Change<'pair'>>({ kind: one('pair'), other, isStandby: flag, era: integer, validateOnly: flag }),
    unpair: fields<Change<'unpair'>>({ kind: one('unpair'), force: flag, nowMs: integer }),
    stage: fields<Change<'stage'>>({ kind: one('stage'), topics: list(topic), leaderEpoch: integer }),
    copy: fields<Change<'copy'>>({ kind: one('copy'), records: bytes, point: maybe(point), seen: maybe(seen) }),
    countPoint: fields<Change<'countPoint'>>({ kind: one('countPoint'), nowMs: integer }),
    enter: fields<Change<'enter'>>({
      kind: one('enter'),
      phase: one(...sitePhases),
      nowMs: integer,
      isPlanned: maybe(flag),
      acceptsIncomplete: maybe(flag),
    }),
    markIncomplete: fields<Change<'markIncomplete'>>({ kind: one('markIncomplete'), name: text }),
    setAside: fields<Change<'setAside'>>({ kind: one('setAside'), range }),
  }),
});
