/** The options of a queue, with the names and values that they have in the SDK. */

import type { ReactNode } from 'react';
import { messageOf, path, send, useApi } from '../api.ts';
import { deadLetterTopicOf } from '../generated/dead-letter-name.ts';
import type { KeepKind, QueueOption } from '../generated/queue-option-table.ts';
import { queueOptions, queueOptionText, retentionOfKeep, storedQueueOption } from '../generated/queue-options.ts';
import type { Permission } from '../permissions.ts';
import type { RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { Field, type Values } from '../ui/fields.tsx';
import { Card } from '../ui/page.tsx';
import { LoadedList } from '../ui/table.tsx';
import { type Config, ConfigSource, Configs } from './configs.tsx';
import { JudgedAction } from './topic-uses.tsx';

type Described = RestResponse<'describeGroupConfigs'>;
type Changes = Readonly<Record<string, string | null>>;

interface GroupProps {
  readonly group: string;
  readonly queues: RestResponse<'listQueues'>['queues'];
}

interface Row {
  readonly config: Config;
  readonly option: QueueOption;
}

const targetOf = (group: string): string => path`api/v1/groups/${group}/configs`;
const textOf = ({ name, value = '' }: Config): string => queueOptionText(name, value);

export function QueueOptions(props: GroupProps): ReactNode {
  const { group } = props;
  const query = useApi<Described>(targetOf(group));
  return (
    <>
      <Card title="Options of the queue">
        <p className="remark">A worker that starts with other values in its code replaces these.</p>
        <LoadedList
          noun="options"
          query={query}
          rowsOf={({ configs }) =>
            [...queueOptions].flatMap(([name, option]) =>
              configs.filter((config) => config.name === name).map((config) => ({ config, option })),
            )
          }
          textOf={({ config, option }) => `${option.name} ${config.name}`}
          hint=""
          columns={[
            ['Name', ({ config, option }) => <code title={config.name}>{option.name}</code>],
            ['Value', ({ config }) => <code>{visible(textOf(config))}</code>, 'wide'],
            ['Set by', ({ config }) => <ConfigSource config={config} own="group" ownLabel="queue" />],
            ['Actions', (row) => <EditOption {...props} {...row} />, 'actions'],
          ]}
        />
      </Card>
      <Card title="Other configs of its share group">
        <Configs
          subject={{ type: 'group', name: group }}
          isListed={(name) => /^(share|errors)\./.test(name) && !queueOptions.has(name)}
          needs={[['alterConfigs', 'group', group]]}
        />
      </Card>
    </>
  );
}

/** The topic whose retention changes with this `keep` option. It must be named after the queue, or it may belong to another application. */
function keptTopicOf({ group, queues }: GroupProps, kind: KeepKind): string | undefined {
  const named = kind === 'dead' ? deadLetterTopicOf(group) : group;
  return queues.some(({ topic, deadLetterTopic }) => [topic, deadLetterTopic].includes(named)) ? named : undefined;
}

function EditOption(props: GroupProps & Row): ReactNode {
  const { group, config, option } = props;
  const { name, keeps } = option;
  const storedOf = (values: Values): string | null => {
    const text = values('value').trim();
    return text === '' ? null : storedQueueOption(config.name, text);
  };
  const changeOf = (values: Values): Changes => ({ [config.name]: storedOf(values) });
  const explain = (error: unknown): never => {
    // The node knows an option only by the name of its config.
    const [, ...reason] = messageOf(error).split(config.name);
    throw reason.length === 0 ? error : new Error(`the option ${name}${reason.join(name)}`, { cause: error });
  };
  const save = async (values: Values): Promise<string> => {
    await send('PATCH', targetOf(group), { body: changeOf(values) }).catch(explain);
    return `Changed ${name}.`;
  };
  const needs: Permission[] = [['alterConfigs', 'group', group]];
  const form = { label: 'Edit', about: name, variant: 'quiet', title: `Edit ${name}`, submit: 'Save' } as const;
  const isOwn = config.source === 'group';
  const field = (
    <Field
      label="Value"
      name="value"
      defaultValue={isOwn ? textOf(config) : ''}
      placeholder={isOwn ? 'Default' : textOf(config)}
      hint={hintOf(props)}
    />
  );
  const topic = keeps && keptTopicOf(props, keeps);
  if (keeps === undefined || topic === undefined)
    return (
      <JudgedAction
        {...form}
        needs={needs}
        subject={{ type: 'group', name: group }}
        operation={changeOf}
        explain={explain}
        run={save}
      >
        {field}
      </JudgedAction>
    );
  const retentionOf = (values: Values, ofTopic: readonly Config[] = []): Changes =>
    // Only a number is an age. The default and `false` become undefined.
    retentionOfKeep(keeps, Number(storedOf(values)) || undefined, {
      group: ownValues([config], 'group'),
      topic: ownValues(ofTopic, 'topic'),
    });
  return (
    <JudgedAction
      {...form}
      needs={[...needs, ['alterConfigs', 'topic', topic]]}
      loss={`An age is also the retention of topic ${topic}. Its older records are deleted for good${keeps === 'completed' ? ', except for unfinished jobs' : ''}.`}
      subject={{ type: 'topic', name: topic }}
      operation={retentionOf}
      isForKeep
      run={async (values) => {
        await setRetention(topic, (ofTopic) => retentionOf(values, ofTopic));
        return save(values);
      }}
    >
      {field}
    </JudgedAction>
  );
}

function hintOf({ config, option }: Row): string {
  return [
    ...(config.name.endsWith('.ms') ? ['A time with a unit, such as 30s or 7d.'] : []),
    ...(option.isPercent === true ? ['A number from 0 to 1.'] : []),
    ...(option.off === undefined ? [] : ['To switch it off, type false.']),
    'An empty value means the default of a share group.',
  ].join(' ');
}

async function setRetention(topic: string, retentionOf: (configs: readonly Config[]) => Changes): Promise<void> {
  const target = path`api/v1/topics/${topic}`;
  const { configs } = await send<Described>('GET', `${target}/configs`);
  const body = retentionOf(configs);
  if (Object.keys(body).length > 0) await send('PATCH', `${target}/configs`, { body });
}

function ownValues(configs: readonly Config[], owner: string): Record<string, string> {
  return Object.fromEntries(
    configs.filter(({ source }) => source === owner).map(({ name, value = '' }) => [name, value]),
  );
}
