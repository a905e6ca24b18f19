/** The users part of the admin client. */
import { type AbortOptions, type CallGuard, errorOfItem, InvalidOptionError, textArgument } from '@ottla/client-core';
import { type ItemError, usersService } from '@ottla/rpc';
import type { AdminContext, Call } from '../context.ts';
import { isNotHere } from '../error-kinds.ts';

/** A user that logs in with a password. */
export interface UserListing {
  readonly name: string;
  /**
   * `SCRAM-SHA-256`, `SCRAM-SHA-512` or both. Either one also works for PLAIN and the SDKs, unless only the other
   * mechanism is enabled.
   */
  readonly mechanisms: readonly string[];
}

/** Manages users. The cluster stores only password hashes. Available as `admin.users`. */
export class UserAdmin {
  readonly #guard: CallGuard;
  readonly #call: Call;

  /** @internal */
  constructor({ guard, call }: AdminContext) {
    this.#guard = guard;
    this.#call = call;
  }

  /** All users, by name. */
  list(options?: AbortOptions): Promise<readonly UserListing[]> {
    return this.#guard.read(
      'list',
      options,
      async () => (await this.#call(usersService.listUsers, {}, 'list the users')).users,
    );
  }

  /** The users who may have two valid passwords, one for each SCRAM mechanism. `changePassword` leaves them with one. */
  listUnpaired(options?: AbortOptions): Promise<readonly string[]> {
    return this.#guard.read(
      'listUnpaired',
      options,
      async () => (await this.#call(usersService.listUsers, {}, 'list the users')).unpaired,
    );
  }

  /** Creates a user with no permissions. Rejects if the user already exists. */
  create(name: string, password: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('create', options, () => this.#setPassword(name, password, true));
  }

  /** Replaces the password of a user. New connections and calls need the new one; open ones continue. */
  changePassword(name: string, password: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('changePassword', options, () => this.#setPassword(name, password, false));
  }

  /** Deletes a user, and closes the user's connections and streams. The user's ACLs and quotas are kept. */
  delete(name: string, options?: AbortOptions): Promise<void> {
    return this.#guard.run('delete', options, async () => {
      const user = textArgument('the name of a user', name);
      const about = `delete user ${user}`;
      const { error } = await this.#call(usersService.deleteUser, { user }, about, isElsewhere);
      if (error !== undefined) throw errorOfItem(error, about);
    });
  }

  async #setPassword(name: string, password: unknown, create: boolean): Promise<void> {
    const user = textArgument('the name of a user', name);
    if (typeof password !== 'string') throw new InvalidOptionError('the password must be text');
    const about = `${create ? 'create' : 'change the password of'} user ${user}`;
    const { error } = await this.#call(usersService.setPassword, { user, password, create }, about, isElsewhere);
    if (error !== undefined) throw errorOfItem(error, about);
  }
}

function isElsewhere(response: { readonly error?: ItemError | undefined }): boolean {
  return isNotHere([response]);
}
