import { nodeCaller } from '@ottla/admission';
import { ErrorCode, outcome, type ProtocolOutcome, printable, succeeded, success } from '@ottla/base';
import { type Caller, clusterResource, type Passwords, scramMechanisms } from '@ottla/login';
import {
  type AlterCredentials,
  type CredentialChange,
  firstUser,
  itemsPerCommandMax,
  needsFirstUser,
  type ScramCredential,
  type ScramMechanism,
  unknownUser,
  whySiteIsClosed,
} from '@ottla/metadata-core';
import { failure, type Submitted } from '@ottla/partitions';
import { passwordCharsMax } from '../limits.ts';
import type { ServiceContext } from '../service-context.ts';
import { submit } from '../submit.ts';

export type UsersContext = ServiceContext<'metadata' | 'admission'>;

/** The non-secret fields of each user's credentials, sorted by user name. */
export type UserCredentials = ReadonlyMap<string, readonly Pick<ScramCredential, 'mechanism' | 'iterations'>[]>;

/** A change of one credential, with a password that the client has salted and hashed. */
export type SaltedChange =
  | Extract<CredentialChange, { kind: 'delete' }>
  | (Omit<Extract<CredentialChange, { kind: 'set' }>, 'storedKey' | 'serverKey'> & {
      readonly saltedPassword: Uint8Array;
    });

const tooMany = outcome(ErrorCode.POLICY_VIOLATION, `A request changes at most ${itemsPerCommandMax} credentials.`);

/** Manages the users that log in with a password. */
export class UsersService {
  readonly #context: UsersContext;
  readonly #passwords: Passwords;

  constructor(context: UsersContext) {
    this.#context = context;
    this.#passwords = context.admission.authenticator.passwords;
  }

  async list(caller: Caller): Promise<Submitted<UserCredentials>> {
    const { admission, metadata } = this.#context;
    const refusal = admission.refusal(caller, 'describe', clusterResource);
    if (refusal !== undefined) return failure(refusal);
    await this.#passwords.catchUp();
    const names = new Set([...metadata.image().credentials.values()].map(({ user }) => user));
    const visible = ({ mechanism, iterations }: ScramCredential) => ({ mechanism, iterations });
    const reply = new Map([...names].sort().map((user) => [user, this.#credentialsOf(user).map(visible)]));
    return { ok: true, reply };
  }

  /** Whether the user has credentials for two enabled SCRAM mechanisms that may come from different passwords. */
  isUnpaired(user: string): boolean {
    const { credentialsInUse } = this.#context.admission.authenticator;
    const credentials = credentialsInUse.flatMap((mechanism) => this.#passwords.stored(user, mechanism) ?? []);
    return credentials.length > 1 && credentials.some(({ isPaired }) => isPaired !== true);
  }

  /** Sets the credentials of all mechanisms, of a user that is `new` or `existing`. */
  async setPassword(
    caller: Caller,
    user: string,
    password: string,
    condition: NonNullable<AlterCredentials['condition']>,
  ): Promise<ProtocolOutcome> {
    const refusal = this.#refusal(caller) ?? problemOf(user, password);
    if (refusal !== undefined) return refusal;
    const changes = (await this.#passwords.make(user, password)).map((made) => ({ kind: 'set' as const, ...made }));
    return this.#changeUser(caller, condition === 'existing' ? 'user.password' : 'user.create', { changes, condition });
  }

  /** Creates the user `admin`, unless the cluster has or had it. The password is read only if it is needed. */
  async createFirst(password: () => Promise<string>): Promise<ProtocolOutcome> {
    const image = this.#context.metadata.image();
    // A standby cluster copies its users from its primary.
    if (!needsFirstUser(image) || whySiteIsClosed(image.standby) !== undefined) return success;
    const result = await this.setPassword(nodeCaller, firstUser, await password(), 'first');
    return result.code === ErrorCode.DUPLICATE_RESOURCE ? success : result;
  }

  /** Gives a user of the node's settings this password. It writes nothing if the user has it. */
  async ensure(user: string, password: string): Promise<ProtocolOutcome> {
    await this.#passwords.catchUp();
    // A standby has the users of its primary, and its nodes must start whatever those are.
    if (whySiteIsClosed(this.#context.metadata.image().standby) !== undefined) return success;
    if (!this.#passwords.exists(user)) {
      const result = await this.setPassword(nodeCaller, user, password, 'new');
      // DUPLICATE_RESOURCE is expected, because the nodes of a new cluster all create the user at the same time.
      if (result.code !== ErrorCode.DUPLICATE_RESOURCE) return result;
    }
    if ((await this.#passwords.check(user, password, '', scramMechanisms)) !== undefined) return success;
    return this.setPassword(nodeCaller, user, password, 'existing');
  }

  async delete(caller: Caller, user: string): Promise<ProtocolOutcome> {
    const refusal = this.#refusal(caller);
    if (refusal !== undefined) return refusal;
    await this.#passwords.catchUp();
    const changes = this.#credentialsOf(user).map(({ mechanism }) => ({ kind: 'delete' as const, user, mechanism }));
    return changes.length === 0 ? unknownUser(user) : this.#changeUser(caller, 'user.delete', { changes });
  }

  /** Sets and deletes single credentials, as Kafka's clients do. A credential made from the same password as a changed one is deleted. */
  async alter(caller: Caller, changes: readonly SaltedChange[]): Promise<ReadonlyMap<string, ProtocolOutcome>> {
    const refusal = this.#refusal(caller) ?? (changes.length > itemsPerCommandMax ? tooMany : undefined);
    if (refusal !== undefined) return new Map(changes.map(({ user }) => [user, refusal]));
    const paired = changes.flatMap(({ user }) => this.#credentialsOf(user)).filter(({ isPaired }) => isPaired);
    const results = await this.#submit({ changes: changes.map((change) => this.#withKeys(change)) });
    const named = new Set(changes.map(({ user, mechanism }) => `${mechanism}:${user}`));
    const ended = paired
      .filter(({ user, mechanism }) => !named.has(`${mechanism}:${user}`))
      .map(({ user, mechanism }) => ({ kind: 'delete', user, mechanism }));
    for (const { kind, user, mechanism } of [...changes, ...ended])
      if (results.get(user)?.code === ErrorCode.NONE)
        this.#context.admission.audit.changed(caller, `credential.${kind}`, { target: user, mechanism });
    return results;
  }

  #withKeys(change: SaltedChange): CredentialChange {
    if (change.kind === 'delete') return change;
    const { saltedPassword, ...rest } = change;
    // The metadata refuses an unknown mechanism.
    const keys = this.#passwords.keysOf(change.mechanism as ScramMechanism, saltedPassword);
    return { ...rest, ...keys, salt: Uint8Array.from(change.salt) };
  }

  async #changeUser(caller: Caller, action: string, command: Omit<AlterCredentials, 'kind'>): Promise<ProtocolOutcome> {
    const [[target, result] = ['', success]] = await this.#submit(command);
    if (succeeded(result)) this.#context.admission.audit.changed(caller, action, { target });
    return result;
  }

  async #submit(command: Omit<AlterCredentials, 'kind'>): Promise<ReadonlyMap<string, ProtocolOutcome>> {
    const result = await submit(this.#context.metadata, { kind: 'alterCredentials', ...command });
    if (!result.ok) return new Map(command.changes.map(({ user }) => [user, result.outcome]));
    return new Map(result.reply.users.map(({ user, outcome: ofUser }) => [user, ofUser]));
  }

  #refusal(caller: Caller): ProtocolOutcome | undefined {
    return this.#context.admission.refusal(caller, 'alter', clusterResource);
  }

  #credentialsOf(user: string): ScramCredential[] {
    return scramMechanisms.flatMap((mechanism) => this.#passwords.stored(user, mechanism) ?? []);
  }
}

/** Validates a name and password. HTTP Basic ends a name at a colon, PLAIN separates with NUL, and ACLs reserve `*` and ANONYMOUS. */
function problemOf(user: string, password: string): ProtocolOutcome | undefined {
  const unacceptable = (sentence: string): ProtocolOutcome => outcome(ErrorCode.UNACCEPTABLE_CREDENTIAL, sentence);
  if (user.includes(':') || user !== printable(user).trim())
    return unacceptable(
      'The name of a user has no colon, no control character and no space at its ends; write alice, not User:alice.',
    );
  if (user === '*' || user === 'ANONYMOUS')
    return unacceptable(`The name ${user} has a meaning in ACLs; choose another one.`);
  if (password === '' || password.length > passwordCharsMax || password.includes('\0'))
    return unacceptable(`A password has 1 to ${passwordCharsMax} characters, and no NUL.`);
  return undefined;
}
