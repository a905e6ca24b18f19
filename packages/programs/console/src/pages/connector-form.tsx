/** The form of a connector, made from the settings that its plug-in declares. */
import { type ReactNode, useState } from 'react';
import { go, link } from '../address.ts';
import { path, send, useApi } from '../api.ts';
import type { ConnectorInfo, PluginListing, SettingDefinition } from '../generated/connect-types.ts';
import { propertiesOf } from '../text/properties.ts';
import { FormDialog } from '../ui/dialog.tsx';
import { Field, Select, TextArea, type Values } from '../ui/fields.tsx';
import { Loaded } from '../ui/states.tsx';

export type Config = ConnectorInfo['config'];

/** A stored setting that its plug-in does not declare has only a name. */
type Definition = Pick<SettingDefinition, 'name'> & Partial<SettingDefinition>;

const slowMs = 600_000;

/**
 * The worker masks secrets, and keeps a stored secret if it gets the mask back. So an unchanged field is sent exactly as it was received.
 */
export function ConnectorForm({
  existing,
  onClose,
}: {
  readonly existing?: Config;
  readonly onClose: () => void;
}): ReactNode {
  const [stored] = useState(existing);
  const [plugin, setPlugin] = useState(stored?.['connector.class'] ?? '');
  const plugins = useApi<readonly PluginListing[]>('connect/connector-plugins', slowMs).data ?? [];
  const definitions = useApi<readonly SettingDefinition[]>(
    plugin === '' ? undefined : path`connect/connector-plugins/${plugin}/config`,
    slowMs,
  );
  const fields = fieldsOf(definitions.data ?? [], stored ?? {});
  const run = async (values: Values): Promise<string> => {
    if (definitions.data === undefined) throw new Error('The settings of the plug-in are not loaded yet.');
    const name = stored?.['name'] ?? values('name').trim();
    const typed = fields.flatMap(({ name: setting }): [string, string][] => {
      const [text, before] = [values(`setting:${setting}`), stored?.[setting]];
      // A text field drops carriage returns.
      if (before?.replace(/\r\n?/g, '\n') === text) return [[setting, before]];
      return text === '' ? [] : [[setting, text]];
    });
    const config = {
      ...Object.fromEntries(typed),
      ...propertiesOf(values('further')),
      name,
      'connector.class': plugin,
    };
    if (stored === undefined) await send('POST', 'connect/connectors', { body: { name, config } });
    else await send('PUT', path`connect/connectors/${name}/config`, { body: config });
    go(link(['connectors', name]));
    return `Saved connector ${name}.`;
  };
  const isMain = ({ name, required }: Definition): boolean =>
    required === true || name === 'topics' || stored?.[name] !== undefined;
  const field = (definition: Definition): ReactNode => (
    <SettingField key={`${plugin} ${definition.name}`} definition={definition} value={stored?.[definition.name]} />
  );
  return (
    <FormDialog
      title={stored ? `Edit ${stored['name'] ?? ''}` : 'Create a connector'}
      kind="wide"
      submit="Save"
      run={run}
      onClose={onClose}
    >
      {stored === undefined && (
        <>
          <Field label="Name" name="name" required />
          <Select
            label="Plug-in"
            required
            value={plugin}
            onChange={({ target }) => setPlugin(target.value)}
            choices={[['', 'Choose one'], ...plugins.map((one) => one.class)]}
            hint={plugins.find((one) => one.class === plugin)?.doc}
          />
        </>
      )}
      {plugin !== '' && (
        <Loaded query={definitions}>
          {() => (
            <>
              {fields.filter(isMain).map(field)}
              <details>
                <summary>Optional settings</summary>
                {fields.filter((one) => !isMain(one)).map(field)}
                <TextArea
                  label="Further settings"
                  name="further"
                  hint="One name=value on each line, for example of converters and transforms."
                />
              </details>
            </>
          )}
        </Loaded>
      )}
    </FormDialog>
  );
}

/** The plug-in's own settings first. Stored settings without a declaration get a field too. */
function fieldsOf(definitions: readonly Definition[], stored: Config): Definition[] {
  const undeclared = Object.keys(stored).filter((name) => !definitions.some((one) => one.name === name));
  const sorted = definitions.toSorted(
    (one, other) => Number(one.group === 'Common') - Number(other.group === 'Common'),
  );
  return [...sorted, ...undeclared.map((name) => ({ name }))].filter(
    ({ name }) => !/^(name|connector\.class)$|\*$/.test(name),
  );
}

function SettingField({
  definition,
  value = '',
}: {
  readonly definition: Definition;
  readonly value: string | undefined;
}): ReactNode {
  const { name, type, required = false, documentation, default_value: fallback } = definition;
  const common = {
    label: name,
    name: `setting:${name}`,
    hint: documentation?.replaceAll('`', ''),
    defaultValue: value,
    required,
  };
  const allowed = type === 'BOOLEAN' ? ['true', 'false'] : type === 'LIST' ? undefined : definition.allowed;
  if (/[\r\n]/.test(value)) return <TextArea {...common} />;
  if (allowed !== undefined) {
    const choices = [...new Set([...allowed, value])].filter(Boolean);
    return <Select {...common} choices={[['', fallback ? `Default: ${fallback}` : ''], ...choices]} />;
  }
  const secret =
    type === 'PASSWORD' && !value.startsWith('${') ? { type: 'password', autoComplete: 'new-password' } : {};
  return <Field {...common} {...secret} placeholder={fallback ?? ''} />;
}
