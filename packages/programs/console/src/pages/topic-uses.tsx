/** What uses a topic, and what a change would do to it. The node supplies the sentences. */

import { type ReactNode, useEffect, useState } from 'react';
import { path, send, useApi } from '../api.ts';
import type { RestInput, RestResponse } from '../rest-types.ts';
import { visible } from '../text/bytes.ts';
import { sentence } from '../text/format.ts';
import { FormDialog, type FormProps, Opener } from '../ui/dialog.tsx';
import type { Values } from '../ui/fields.tsx';
import { Badge, Loaded, Notice } from '../ui/states.tsx';
import { List } from '../ui/table.tsx';

type TopicUses = RestResponse<'listTopicUses'>;
type Affected = RestResponse<'previewTopicOperation'>;

export function Uses({ topic }: { readonly topic: string }): ReactNode {
  const query = useApi<TopicUses>(path`api/v1/topics/${topic}/uses`);
  return (
    <Loaded query={query}>
      {({ uses, incompleteBecause }) => (
        <>
          {incompleteBecause !== undefined && <Notice>Not all uses are known: {incompleteBecause}.</Notice>}
          <List
            noun="uses"
            rows={uses}
            textOf={({ title, role }) => `${title} ${role}`}
            hint="Queues, schedules, the key index, mirrors, stream applications and connectors appear here."
            columns={[
              ['Used by', ({ title }) => visible(title), 'wide'],
              ['Role', ({ role }) => (role === 'owns' ? <Badge tone="accent">{role}</Badge> : <Badge>{role}</Badge>)],
            ]}
          />
        </>
      )}
    </Loaded>
  );
}

type Operation = 'delete' | 'addPartitions' | ((values: Values) => Readonly<Record<string, string | null>>);

interface TopicFormProps extends FormProps {
  readonly topic: string;
  /** A function gives the configs that the form changes. */
  readonly operation: Operation;
  readonly isForKeep?: boolean;
}

/** A button with a form that changes a topic. */
export function TopicAction(props: TopicFormProps & Omit<Parameters<typeof Opener>[0], 'children'>): ReactNode {
  return <Opener {...props}>{(close) => <TopicForm {...props} onClose={close} />}</Opener>;
}

/** Previews the consequences again on submit and acts only if the user has seen them all, so a quick Enter cannot skip a warning. */
function TopicForm(props: TopicFormProps & { readonly onClose: () => void }): ReactNode {
  const { topic, operation, isForKeep = false, submit, children } = props;
  const [shown, setShown] = useState<Affected>({ consequences: [] });
  const kind = typeof operation === 'string' ? operation : undefined;
  useEffect(() => {
    // A failure shows when the form is sent.
    if (kind !== undefined) preview(topic, { kind }).then(setShown, () => undefined);
  }, [topic, kind]);
  const run: FormProps['run'] = async (values, signal) => {
    const affected = await preview(
      topic,
      typeof operation === 'string'
        ? { kind: kind as typeof operation }
        : { kind: 'configure', configs: operation(values), isForKeep },
    );
    signal.throwIfAborted();
    setShown(affected);
    const isSeen = warningsOf(affected).every((warning) => warningsOf(shown).includes(warning));
    return isSeen ? props.run(values, signal) : undefined;
  };
  const warnings = warningsOf(shown);
  const needsForce = shown.refusedBecause !== undefined;
  const isWarned = needsForce || (kind === undefined && warnings.length > 0);
  return (
    <FormDialog
      {...props}
      {...(needsForce && { confirmWith: topic })}
      submit={isWarned ? `${submit} anyway` : submit}
      run={run}
    >
      {children}
      {warnings.map((warning) => (
        <Notice key={warning}>{visible(sentence(warning))}</Notice>
      ))}
    </FormDialog>
  );
}

function preview(topic: string, body: RestInput<'previewTopicOperation'>): Promise<Affected> {
  return send('POST', path`api/v1/topics/${topic}/consequences`, { body });
}

function warningsOf({ consequences, refusedBecause, incompleteBecause }: Affected): string[] {
  const messages = [...new Set(consequences.map(({ message }) => message))];
  // The refusal for an owner only repeats the consequences.
  if (refusedBecause !== undefined && !consequences.some(({ needsForce }) => needsForce))
    return [...messages, refusedBecause];
  return incompleteBecause === undefined ? messages : [...messages, `not all uses are known: ${incompleteBecause}`];
}
