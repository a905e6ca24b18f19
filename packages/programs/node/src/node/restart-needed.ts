import { NodeError } from '../node-error.ts';

/** The node must stop and start again. A running broker cannot go back to other metadata, so each repair takes a new start. */
export class RestartNeeded extends NodeError {
  constructor(reason: string) {
    super('metadata', `${reason}; the next start of the node continues the repair`);
  }
}
