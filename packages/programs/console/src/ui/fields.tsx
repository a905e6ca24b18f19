/** The fields of forms. The browser keeps their values. */
import { type ComponentProps, type ReactNode, useId } from 'react';
import { go, linkWith, useAddress } from '../address.ts';

/** The text of the field with this name; empty if there is none. */
export type Values = (name: string) => string;

function valuesOf(form: HTMLFormElement): Values {
  const data = new FormData(form);
  return (name) => {
    const value = data.get(name);
    return typeof value === 'string' ? value : '';
  };
}

/** Undefined for an empty field. */
export const numberIn = (text: string): number | undefined => (text.trim() === '' ? undefined : Number(text));

interface Described {
  readonly label: string;
  readonly hint?: string | undefined;
}

function Labelled({ label, hint, children }: Described & { readonly children: (ids: object) => ReactNode }): ReactNode {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {children({ id, 'aria-describedby': hint === undefined ? undefined : `${id}-hint` })}
      {hint !== undefined && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

export function Field({ label, hint, ...input }: Described & ComponentProps<'input'>): ReactNode {
  return (
    <Labelled label={label} hint={hint}>
      {(ids) => <input autoComplete="off" autoCapitalize="off" spellCheck={false} {...ids} {...input} />}
    </Labelled>
  );
}

export function TextArea({ label, hint, ...area }: Described & ComponentProps<'textarea'>): ReactNode {
  return (
    <Labelled label={label} hint={hint}>
      {(ids) => <textarea rows={4} spellCheck={false} {...ids} {...area} />}
    </Labelled>
  );
}

/** Values that are their own titles, or pairs of a value and a title. */
type Choices = readonly (string | readonly [string, string])[];

function Options({ of }: { readonly of: Choices }): ReactNode {
  return of.map((choice) => {
    const [value, title] = typeof choice === 'string' ? [choice, choice] : choice;
    return (
      <option key={value} value={value}>
        {title}
      </option>
    );
  });
}

export function Select({
  label,
  hint,
  choices,
  ...select
}: Described & ComponentProps<'select'> & { readonly choices: Choices }): ReactNode {
  return (
    <Labelled label={label} hint={hint}>
      {(ids) => (
        <select {...ids} {...select}>
          <Options of={choices} />
        </select>
      )}
    </Labelled>
  );
}

interface MenuProps extends ComponentProps<'select'> {
  readonly label: string;
  readonly choices: Choices;
  readonly onChoose: (value: string) => void;
}

/** A select in a toolbar. Only screen readers get its label. */
export function Menu({ label, choices, onChoose, ...select }: MenuProps): ReactNode {
  return (
    <select aria-label={label} onChange={({ target }) => onChoose(target.value)} {...select}>
      <Options of={choices} />
    </select>
  );
}

/** A form that the page handles itself. */
export function Form({ run, ...form }: ComponentProps<'form'> & { readonly run: (values: Values) => void }): ReactNode {
  const submit: typeof form.onSubmit = (event) => {
    event.preventDefault();
    run(valuesOf(event.currentTarget));
  };
  return <form {...form} onSubmit={submit} />;
}

export function Row({ children }: { readonly children: ReactNode }): ReactNode {
  return <div className="row">{children}</div>;
}

/** Sets the parameter `internal` of the address. */
export function InternalSwitch({ label }: { readonly label: string }): ReactNode {
  const isOn = useAddress().query.has('internal');
  return (
    <label className="check">
      <input type="checkbox" checked={isOn} onChange={() => go(linkWith({ internal: isOn ? undefined : 1 }))} />
      {label}
    </label>
  );
}
