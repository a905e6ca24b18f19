/** Resets the offsets of a group. It commits exactly the offsets of its preview, although the topic may have grown since. The node refuses them if the group has committed meanwhile. */

import { type ReactNode, useRef, useState } from 'react';
import { path, send } from '../api.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { count, counted, second } from '../text/format.ts';
import { timeHint, withZone, zoneName } from '../time-zone.ts';
import { FormDialog, Opener } from '../ui/dialog.tsx';
import { Field, Row, Select, type Values } from '../ui/fields.tsx';
import { Notice } from '../ui/states.tsx';
import { Table } from '../ui/table.tsx';

type Plan = RestResponse<'resetOffsets'>;
type Target = Extract<RestInput<'resetOffsets'>, { readonly to: unknown }>['to'];

export interface ResetPartition {
  readonly topic: string;
  readonly partition: number;
}

interface ResetProps {
  readonly group: string;
  readonly partitions: readonly ResetPartition[];
  /** The one that is chosen at first. */
  readonly only?: ResetPartition;
}

const modes = [
  ['earliest', 'The earliest record'],
  ['latest', 'The end'],
  ['time', 'A time'],
  ['offset', 'An offset'],
  ['by', 'Committed, plus a distance'],
] as const;

export function ResetOffsets(props: ResetProps): ReactNode {
  const { only } = props;
  const button = only
    ? ({ label: 'Reset', about: `${only.topic}-${only.partition}`, variant: 'quiet' } as const)
    : ({ label: 'Reset offsets', variant: 'primary' } as const);
  return (
    <Opener
      {...button}
      needs={[
        ['read', 'group', props.group],
        ['read', 'topic', only?.topic],
      ]}
    >
      {(close) => <ResetDialog {...props} onClose={close} />}
    </Opener>
  );
}

function ResetDialog({ group, partitions, only, onClose }: ResetProps & { readonly onClose: () => void }): ReactNode {
  const [where, setWhere] = useState({ topic: only?.topic ?? '', partition: String(only?.partition ?? '') });
  const [mode, setMode] = useState('earliest');
  const [plan, setPlan] = useState<Plan>();
  const ready = plan?.memberCount === 0 ? plan : undefined;
  const changes = useRef(0);
  const target = path`api/v1/groups/${group}/reset`;
  const run = async (values: Values): Promise<string | undefined> => {
    if (ready !== undefined) {
      const offsets = ready.offsets.map(({ topic, partition, offset, newOffset }) => ({
        topic,
        partition,
        offset: newOffset,
        committed: offset,
      }));
      await send('POST', target, { body: { offsets } satisfies RestInput<'resetOffsets'> }).catch((error: unknown) => {
        setPlan(undefined);
        throw error;
      });
      return `Reset ${counted(offsets.length, 'offset')}.`;
    }
    const to =
      mode === 'time'
        ? { time: withZone(values('at')) }
        : mode === 'offset' || mode === 'by'
          ? { [mode]: Number(values('at')) }
          : mode;
    const partitions = where.partition === '' ? {} : { partitions: [Number(where.partition)] };
    const chosen = where.topic === '' ? {} : { topics: [{ topic: where.topic, ...partitions }] };
    const asked = changes.current;
    const preview = await send<Plan>('POST', target, {
      body: { to: to as Target, ...chosen, preview: true } satisfies RestInput<'resetOffsets'>,
    });
    // Discard the preview if the form was changed while it was being loaded.
    if (changes.current === asked) setPlan(preview);
    return undefined;
  };
  return (
    <FormDialog
      title={`Reset the offsets of ${group}`}
      kind="wide"
      submit={ready ? 'Reset' : 'Preview'}
      {...(ready && { loss: lossOf(ready) })}
      run={run}
      onChange={() => {
        changes.current += 1;
        setPlan(undefined);
      }}
      onClose={onClose}
    >
      <Row>
        <Select
          label="Topic"
          value={where.topic}
          onChange={({ target: { value } }) => setWhere({ topic: value, partition: '' })}
          choices={[['', 'All topics'], ...new Set(partitions.map(({ topic }) => topic))]}
        />
        <Select
          label="Partition"
          value={where.partition}
          disabled={where.topic === ''}
          onChange={({ target: { value } }) => setWhere({ ...where, partition: value })}
          choices={[
            ['', 'All partitions'],
            ...partitions.flatMap((one) => (one.topic === where.topic ? [`${one.partition}`] : [])),
          ]}
        />
      </Row>
      <Row>
        <Select label="Continue at" value={mode} onChange={({ target }) => setMode(target.value)} choices={modes} />
        {mode === 'time' && <Field label="Time" name="at" placeholder={timeHint()} required />}
        {mode === 'offset' && <Field label="Offset" name="at" type="number" min={0} required />}
        {mode === 'by' && <Field label="Distance" name="at" type="number" placeholder="-100" required />}
      </Row>
      {plan?.timeMs !== undefined && (
        <p>
          The group continues at {second(plan.timeMs)} {zoneName()}.
        </p>
      )}
      {plan && plan.memberCount > 0 && (
        <Notice tone="bad">
          The group has {counted(plan.memberCount, 'member')}. Stop its consumers before the reset.
        </Notice>
      )}
      {plan && (
        <Table
          label="Preview"
          rows={plan.offsets}
          keyOf={({ topic, partition }) => `${topic}/${partition}`}
          columns={[
            ['Topic', ({ topic }) => topic],
            ['Partition', ({ partition }) => partition, 'number'],
            ['Committed', ({ offset }) => count(offset), 'number'],
            ['New offset', ({ newOffset }) => <strong>{count(newOffset)}</strong>, 'number'],
            ['New lag', ({ newLag }) => count(newLag), 'number'],
          ]}
        />
      )}
    </FormDialog>
  );
}

function lossOf({ skipped, repeated }: Plan): string {
  return [
    'The committed offsets are replaced.',
    skipped > 0 ? `The group skips up to ${counted(skipped, 'record')}.` : '',
    repeated > 0 ? `The group reads up to ${counted(repeated, 'record')} again.` : '',
  ].join(' ');
}
