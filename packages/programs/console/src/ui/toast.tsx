/** A short message about the last action. */
import { type ReactNode, useEffect, useState } from 'react';

const shownMs = 6_000;

export function toast(message: string): void {
  dispatchEvent(new CustomEvent('toast', { detail: message }));
}

export function Toast(): ReactNode {
  // A repeated message is a new element too, so that screen readers read it again.
  const [{ message, number }, setToast] = useState({ message: '', number: 0 });
  const setMessage = (next: string): void => setToast((last) => ({ message: next, number: last.number + 1 }));
  useEffect(() => {
    let timer: number | undefined;
    const show = (event: Event): void => {
      setMessage((event as CustomEvent<string>).detail);
      clearTimeout(timer);
      timer = setTimeout(() => setMessage(''), shownMs);
    };
    addEventListener('toast', show);
    return () => removeEventListener('toast', show);
  }, []);
  // A popover is drawn above an open dialog.
  const shown = (
    <p key={number} className="toast" popover="manual" ref={(element) => element?.showPopover()}>
      {message}
    </p>
  );
  return <div role="status">{message !== '' && shown}</div>;
}
