import { type ProtocolOutcome, succeeded } from '@ottla/base';
import type { Admission } from '../admission/admission.ts';
import type { Caller } from '../admission/principal.ts';
import type { AuditFields } from '../login/audit-log.ts';

/** An administrative change that a caller has requested. */
export interface Change {
  /** Like `topic.create`. */
  readonly action: string;
  readonly outcome: ProtocolOutcome;
  readonly fields?: AuditFields;
}

/** Writes a change to the audit log if it has succeeded. Returns its outcome. */
export function audited(
  { admission }: { readonly admission: Admission },
  caller: Caller,
  { action, outcome, fields }: Change,
): ProtocolOutcome {
  if (succeeded(outcome)) admission.audit.changed(caller, action, fields);
  return outcome;
}
