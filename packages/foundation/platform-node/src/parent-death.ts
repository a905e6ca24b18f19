import { linuxCalls, loadKoffi } from './files/linux-calls.ts';

/** `PR_SET_PDEATHSIG`. */
const setParentDeathSignal = 1;
const killSignal = 9;

/** Lets Linux kill this process when its parent ends, even if it hangs or is stopped. False if this process lacks the call. */
export function killWithParent(): boolean {
  if (typeof linuxCalls() === 'string') return false;
  const prctl = loadKoffi().load('libc.so.6').func('int prctl(int, ...)');
  return prctl(setParentDeathSignal, 'unsigned long', killSignal) === 0;
}
