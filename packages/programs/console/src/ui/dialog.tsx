/** Dialogs, and the buttons that open them. */
import { type MouseEvent, type ReactNode, useEffect, useId, useRef, useState } from 'react';
import { createPortal } from 'react-dom';
import { go } from '../address.ts';
import { messageOf, refreshAll, send } from '../api.ts';
import { type Guarded, useRefusal } from '../permissions.ts';
import { visible } from '../text/bytes.ts';
import { sentence } from '../text/format.ts';
import { Field, Form, type Values } from './fields.tsx';
import { Icon } from './icon.tsx';
import { Notice } from './states.tsx';
import { toast } from './toast.tsx';

interface DialogProps {
  readonly title: string;
  readonly kind?: 'drawer' | 'wide' | undefined;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** The browser keeps the focus inside, and closes it with Escape. */
export function Dialog({ title, kind, onClose, children }: DialogProps): ReactNode {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  useEffect(() => {
    const opener = document.activeElement;
    element.current?.showModal();
    element.current?.querySelector<HTMLElement>('input:not([readonly]), select, textarea')?.focus();
    return () => {
      if (opener instanceof HTMLElement) opener.focus();
    };
  }, []);
  return createPortal(
    <dialog
      ref={element}
      className={kind}
      aria-labelledby={titleId}
      onClose={({ target }) => target === element.current && onClose()}
    >
      <header>
        <h2 id={titleId}>{visible(title)}</h2>
        <button type="button" className="quiet" aria-label="Close" onClick={onClose}>
          <Icon name="close" />
        </button>
      </header>
      {children}
    </dialog>,
    document.body,
  );
}

/** A held Enter would open a dialog and confirm it, or pass from a preview to its action. */
export function ignoreHeldEnter(event: KeyboardEvent): void {
  if (event.key === 'Enter' && event.repeat && !(event.target instanceof HTMLTextAreaElement)) event.preventDefault();
}

export interface FormProps {
  readonly title: string;
  readonly submit: string;
  /** The label of the button that closes the form. Default: Cancel. */
  readonly dismiss?: string;
  readonly kind?: 'wide';
  /** What will be lost. It makes the action a destructive one. */
  readonly loss?: string;
  /** A name that the user must type. */
  readonly confirmWith?: string;
  /** False while the form loads what the user must see before submitting it. */
  readonly isReady?: boolean;
  /** Resolves to a message, which closes the dialog, or to undefined, which keeps it open. The signal ends with the dialog. */
  readonly run: (values: Values, signal: AbortSignal) => Promise<string | undefined>;
  readonly onChange?: () => void;
  readonly children?: ReactNode;
}

export function FormDialog(props: FormProps & Pick<DialogProps, 'onClose'>): ReactNode {
  const { title, submit, dismiss = 'Cancel', kind, loss, confirmWith, run, onChange, onClose, children } = props;
  const [state, setState] = useState<{ readonly isRunning?: true; readonly error?: string }>({});
  const [typed, setTyped] = useState('');
  const [closing] = useState(() => new AbortController());
  useEffect(() => () => closing.abort(), [closing]);
  const warning = useRef<HTMLDivElement>(null);
  const hadLoss = useRef(loss !== undefined);
  useEffect(() => {
    // After a preview, a second Enter must not confirm a warning that nobody has read.
    if (loss !== undefined && !hadLoss.current) warning.current?.focus();
    hadLoss.current = loss !== undefined;
  }, [loss]);
  const perform = async (values: Values): Promise<void> => {
    if (state.isRunning === true) return;
    setState({ isRunning: true });
    try {
      const message = await run(values, closing.signal);
      setState({});
      if (message === undefined) return;
      toast(message);
      refreshAll();
      onClose();
    } catch (error) {
      if (closing.signal.aborted) toast(error === closing.signal.reason ? 'Cancelled.' : sentence(messageOf(error)));
      else setState({ error: sentence(messageOf(error)) });
    }
  };
  return (
    <Dialog title={title} kind={kind} onClose={onClose}>
      <Form onChange={onChange} run={(values) => void perform(values)}>
        <div className="fields">
          {loss !== undefined && (
            <div ref={warning} tabIndex={-1}>
              <Notice>{loss}</Notice>
            </div>
          )}
          {children}
          {confirmWith !== undefined && (
            <Field
              label={`Type ${confirmWith} to confirm`}
              name="confirmation"
              value={typed}
              onChange={({ target }) => setTyped(target.value)}
            />
          )}
        </div>
        {state.error !== undefined && <Notice tone="bad">{state.error}</Notice>}
        <footer>
          <button type="button" onClick={onClose}>
            {dismiss}
          </button>
          <button
            type="submit"
            className={loss === undefined ? 'primary' : 'destructive'}
            disabled={props.isReady === false || (confirmWith !== undefined && typed.trim() !== confirmWith)}
            aria-busy={state.isRunning}
            onClick={(event) => event.detail > 1 && event.preventDefault()}
          >
            {submit}
          </button>
        </footer>
      </Form>
    </Dialog>
  );
}

interface OpenerProps extends Guarded {
  readonly label: string;
  readonly variant?: 'primary' | 'danger' | 'quiet' | 'quiet danger';
  /** For screen readers, if several buttons have this label. */
  readonly about?: string;
}

/**
 * If the user lacks the permission, a click only shows why. The button is not `disabled`, so keyboard and touch users can get the reason
 * too.
 */
function GuardedButton(props: OpenerProps & { readonly onClick: (event: MouseEvent) => void }): ReactNode {
  const { label, variant, about, onClick } = props;
  const refusal = useRefusal(props);
  return (
    <button
      type="button"
      className={variant}
      aria-label={about && `${label} ${about}`}
      aria-disabled={refusal === undefined ? undefined : true}
      title={refusal}
      onClick={refusal === undefined ? onClick : () => toast(refusal)}
    >
      {label}
    </button>
  );
}

/** A button, and the dialog that it opens. */
export function Opener({
  children,
  ...button
}: OpenerProps & { readonly children: (close: () => void) => ReactNode }): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <GuardedButton {...button} onClick={() => setOpen(true)} />
      {isOpen && children(() => setOpen(false))}
    </>
  );
}

/** A button with a form. */
export function Action(props: OpenerProps & Omit<FormProps, 'submit'> & { readonly submit?: string }): ReactNode {
  return <Opener {...props}>{(close) => <FormDialog submit={props.label} {...props} onClose={close} />}</Opener>;
}

/** A button for an action that loses nothing. A double click counts once, because the next row may have moved under the pointer. */
export function QuickAction({ run, ...button }: OpenerProps & { readonly run: () => Promise<string> }): ReactNode {
  const perform = async (): Promise<void> => {
    toast(await run().catch((error: unknown) => sentence(messageOf(error))));
    refreshAll();
  };
  return <GuardedButton {...button} onClick={({ detail }) => detail <= 1 && void perform()} />;
}

interface DeleteProps extends Guarded, Required<Pick<FormProps, 'loss'>> {
  readonly noun: string;
  readonly name: string;
  /** The path of the request. */
  readonly target: string;
  /** The address to open afterwards. */
  readonly next: string;
}

/** The button that deletes the subject of a page. */
export function DeleteAction({ noun, name, target, next, ...action }: DeleteProps): ReactNode {
  const run = async (): Promise<string> => {
    await send('DELETE', target);
    go(next);
    return `Deleted ${noun} ${name}.`;
  };
  const title = `Delete ${noun} ${name}`;
  return <Action {...action} label={`Delete ${noun}`} variant="danger" title={title} submit="Delete" run={run} />;
}
