/** The configs of a topic, a queue or a node. */

import type { ReactNode } from 'react';
import { send, useApi } from '../api.ts';
import type { Permission } from '../permissions.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { refuseShortRetention } from '../text/configs.ts';
import { duration, size } from '../text/format.ts';
import { Action } from '../ui/dialog.tsx';
import { Field, type Values } from '../ui/fields.tsx';
import { Badge, Loaded } from '../ui/states.tsx';
import { List } from '../ui/table.tsx';
import { TopicAction } from './topic-uses.tsx';

export type Config = RestResponse<'describeTopicConfigs'>['configs'][number];

interface Owner {
  /** The path of its configs in the API. */
  readonly target: string;
  /** The source of the configs that are set on it. */
  readonly source: 'topic' | 'group' | 'broker';
  /** The name of a topic, whose uses are consulted before a change. */
  readonly topic?: string;
  /** Selects configs by their names. Default: all. */
  readonly isListed?: (name: string) => boolean;
  /** The permissions for a change. */
  readonly needs: readonly Permission[];
}

export function Configs(owner: Owner): ReactNode {
  const query = useApi<RestResponse<'describeTopicConfigs'>>(owner.target);
  const isOwn = ({ source }: Config): number => Number(source === owner.source);
  return (
    <Loaded query={query}>
      {({ configs }) => (
        <List
          noun="configs"
          rows={configs
            .filter(({ name }) => owner.isListed?.(name) ?? true)
            .sort((one, other) => isOwn(other) - isOwn(one))}
          textOf={({ name }) => name}
          hint=""
          columns={[
            ['Name', ({ name, documentation }) => <code title={documentation}>{name}</code>],
            ['Value', (config) => <ConfigValue config={config} />, 'wide'],
            ['Set by', (config) => <ConfigSource config={config} own={owner.source} />],
            ['Actions', (config) => !config.readOnly && <EditConfig owner={owner} config={config} />, 'actions'],
          ]}
        />
      )}
    </Loaded>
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

function ConfigValue({ config: { name, value = 'hidden' } }: { readonly config: Config }): ReactNode {
  if (value === '') return <Badge>empty</Badge>;
  const number = Number(value);
  const format = name.endsWith('.ms') ? duration : name.endsWith('.bytes') ? size : undefined;
  const readable = number >= Number.MAX_SAFE_INTEGER ? 'unlimited' : number >= 1024 ? format?.(number) : undefined;
  return (
    <>
      <code>{visible(value)}</code> {readable !== undefined && <span className="muted">({readable})</span>}
    </>
  );
}

function EditConfig({ owner, config }: { readonly owner: Owner; readonly config: Config }): ReactNode {
  const { name, value, documentation, source } = config;
  const changeOf = (values: Values): Record<string, string | null> => {
    const change = { [name]: values('value').trim() || null };
    refuseShortRetention(change);
    return change;
  };
  const save = async (values: Values): Promise<string> => {
    await send('PATCH', owner.target, { body: changeOf(values) });
    return `Changed ${name}.`;
  };
  const loss = /^(log\.)?(retention\.|cleanup\.policy)/.test(name)
    ? {
        loss: 'Records that the new value does not keep are deleted for good. A number without a unit means milliseconds or bytes.',
      }
    : {};
  const form = {
    label: 'Edit',
    about: name,
    needs: owner.needs,
    variant: 'quiet',
    title: `Edit ${name}`,
    submit: 'Save',
    run: save,
    ...loss,
  } as const;
  const fields = (
    <>
      <p>{documentation}</p>
      <Field
        label="Value"
        name="value"
        defaultValue={source === owner.source ? value : ''}
        placeholder={source === owner.source ? 'Default' : value}
        hint="Times and sizes take units, such as 7d or 1GB. An empty value means the default."
      />
    </>
  );
  if (owner.topic === undefined) return <Action {...form}>{fields}</Action>;
  return (
    <TopicAction {...form} topic={owner.topic} operation={changeOf}>
      {fields}
    </TopicAction>
  );
}
