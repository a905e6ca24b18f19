/** The configs of a topic, a queue or a node. */

import type { ReactNode } from 'react';
import { path, send, useApi } from '../api.ts';
import type { Permission } from '../permissions.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { exactDuration, size } from '../text/format.ts';
import { refuseShortRetention } from '../text/properties.ts';
import { Field, type Values } from '../ui/fields.tsx';
import { Badge } from '../ui/states.tsx';
import { LoadedList } from '../ui/table.tsx';
import { JudgedAction, type Subject } from './topic-uses.tsx';

export type Config = RestResponse<'describeTopicConfigs'>['configs'][number];

interface Owner {
  readonly subject: Subject;
  /** Selects configs by their names. Default: all. */
  readonly isListed?: (name: string) => boolean;
  readonly needs: readonly Permission[];
}

const targetOf = ({ subject: { type, name } }: Owner): string => path`api/v1/${`${type}s`}/${name}/configs`;
/** The source of the configs that are set on the owner itself. */
const sourceOf = ({ subject: { type } }: Owner): string => (type === 'node' ? 'broker' : type);

export function Configs(owner: Owner): ReactNode {
  const query = useApi<RestResponse<'describeTopicConfigs'>>(targetOf(owner));
  const isOwn = ({ source }: Config): number => Number(source === sourceOf(owner));
  return (
    <LoadedList
      noun="configs"
      query={query}
      rowsOf={({ configs }) =>
        configs.filter(({ name }) => owner.isListed?.(name) ?? true).sort((one, other) => isOwn(other) - isOwn(one))
      }
      textOf={({ name }) => name}
      hint=""
      columns={[
        ['Name', ({ name, documentation }) => <code title={documentation}>{name}</code>],
        ['Value', (config) => <ConfigValue config={config} />, 'wide'],
        ['Set by', (config) => <ConfigSource config={config} own={sourceOf(owner)} />],
        ['Actions', (config) => !config.readOnly && <EditConfig owner={owner} config={config} />, 'actions'],
      ]}
    />
  );
}

export function ConfigSource({
  config: { source },
  own,
  ownLabel = own,
}: {
  readonly config: Config;
  readonly own: string;
  readonly ownLabel?: string;
}): ReactNode {
  return source === own ? <Badge tone="accent">{ownLabel}</Badge> : <span className="muted">{source}</span>;
}

function ConfigValue({ config: { name, value = 'hidden', overriddenBy } }: { readonly config: Config }): ReactNode {
  if (overriddenBy !== undefined)
    return (
      <span className="muted">
        overridden by <code>{overriddenBy}</code>
      </span>
    );
  if (value === '') return <Badge>empty</Badge>;
  const number = Number(value);
  const format = name.endsWith('.ms') ? exactDuration : name.endsWith('.bytes') ? size : undefined;
  const readable = number >= Number.MAX_SAFE_INTEGER ? 'unlimited' : number >= 1024 ? format?.(number) : undefined;
  return (
    <>
      <code>{visible(value)}</code> {readable !== undefined && <span className="muted">({readable})</span>}
    </>
  );
}

/** By the last word of a config's name. */
const unitsOfNames = new Map([
  ['ms', 'milliseconds; you can also write 90s or 7d'],
  ['seconds', 'seconds; you can also write 5m'],
  ['minutes', 'minutes; you can also write 7d'],
  ['hours', 'hours; you can also write 7d'],
  ['bytes', 'bytes; you can also write 1GB'],
]);

function EditConfig({ owner, config }: { readonly owner: Owner; readonly config: Config }): ReactNode {
  const { name, value, documentation, source } = config;
  const changeOf = (values: Values): Record<string, string | null> => {
    const change = { [name]: values('value').trim() || null };
    refuseShortRetention(change);
    return change;
  };
  const save = async (values: Values): Promise<string> => {
    await send('PATCH', targetOf(owner), { body: changeOf(values) });
    return `Changed ${name}.`;
  };
  const deletes = /^(log\.)?(retention\.|cleanup\.policy)/.test(name);
  const unit = unitsOfNames.get(name.split('.').at(-1) ?? '');
  const isOwn = source === sourceOf(owner);
  return (
    <JudgedAction
      label="Edit"
      about={name}
      needs={owner.needs}
      variant="quiet"
      title={`Edit ${name}`}
      submit="Save"
      {...(deletes && { loss: 'Records that the new value does not keep are deleted for good.' })}
      subject={owner.subject}
      operation={changeOf}
      run={save}
    >
      <p>{documentation}</p>
      <Field
        label="Value"
        name="value"
        defaultValue={isOwn ? value : ''}
        placeholder={isOwn ? 'Default' : value}
        hint={`${unit === undefined ? '' : `A number without a unit means ${unit}. `}An empty value means the default.`}
      />
    </JudgedAction>
  );
}
