/** The node's part of the requests to the Schema Registry. It reads the metadata, and lists in steps of a bounded size. */
import type { RegistryView, SchemasService } from '@ottla/broker';
import type { Listing, Page } from '@ottla/http';
import { subjectOf } from '@ottla/metadata-core';
import { listingStepBytesMax, listingStepEntriesMax } from './limits.ts';
import { weightOf } from './link.ts';
import type { NodeFunctions, RegistryFunctions } from './link-functions.ts';

export function registryFunctions(schemas: SchemasService): RegistryFunctions {
  return {
    schema: (...parameters) => schemas.schema(...parameters),
    formatted: (...parameters) => schemas.formatted(...parameters),
    lookUp: (...parameters) => schemas.lookUp(...parameters),
    test: (...parameters) => schemas.test(...parameters),
    register: (...parameters) => schemas.register(...parameters),
    change: (...parameters) => schemas.change(...parameters),
    sourcesOf: (...parameters) => schemas.sourcesOf(...parameters),
    latestSource: (...parameters) => schemas.latestSource(...parameters),
    version: async (caller, ...parameters) => (await schemas.view(caller)).version(...parameters),
    settings: async (caller, subject) => (await schemas.view(caller)).settings(subject),
    idsOf: async (caller, guid) => (await schemas.view(caller)).idsOf(guid),
    validatesNewSchemas: async (caller, subject) =>
      subjectOf((await schemas.view(caller)).state, subject).settings.validateNewSchemas,
    lastId: async (caller) => (await schemas.view(caller)).state.nextId - 1,
  };
}

/** A listing of one state of the registry. */
export class OpenListing {
  readonly #entries: Iterator<unknown>;
  #itemsToSkip: number;
  #itemsLeft: number;

  constructor(view: RegistryView, listing: Listing, { offset, count }: Page) {
    this.#entries = entriesOf(view, listing);
    this.#itemsToSkip = offset;
    this.#itemsLeft = count;
  }

  /** The next items; there may be none before the last step. Throws a `RegistryError`. */
  step(): ReturnType<NodeFunctions['readListing']> {
    const items: unknown[] = [];
    for (let entries = 0, bytes = 0; entries < listingStepEntriesMax && bytes < listingStepBytesMax; entries += 1) {
      const next = this.#itemsLeft === 0 ? undefined : this.#entries.next();
      if (next === undefined || next.done === true) return { items, isLast: true };
      if (next.value === undefined || this.#itemsToSkip-- > 0) continue;
      items.push(next.value);
      this.#itemsLeft -= 1;
      bytes += weightOf(next.value);
    }
    return { items, isLast: false };
  }
}

/** The entries of a listing. It yields undefined for one that is left out, so that `step` can count it as work. */
function* entriesOf(view: RegistryView, listing: Listing): Generator {
  const { filter } = listing;
  if (listing.kind === 'subjects') yield* view.subjects(listing.prefix, filter);
  else if (listing.kind === 'schemas') yield* view.schemas(listing.prefix, filter, listing.latestOnly);
  else if (listing.kind === 'referrers') yield* view.referrers(listing.subject, listing.version, filter);
  else if (listing.kind === 'newestFirst') yield* view.newestFirst(listing.subject, filter);
  else if (listing.kind === 'versions') {
    for (const one of view.versions(listing.subject, filter))
      yield one && (listing.isSigned && one.deleted ? -one.version : one.version);
  } else if (listing.kind === 'uses') {
    for (const use of view.uses(listing.id, filter)) yield use && { subject: use.subject, version: use.version };
  } else {
    // The uses of one subject are adjacent.
    let last: string | undefined;
    for (const use of view.uses(listing.id, filter)) {
      yield use?.subject === last ? undefined : use?.subject;
      last = use?.subject ?? last;
    }
  }
}
