/**
 * INV-META-SIM-5: a watch gets each revision once, complete and in order, also after it resumes at another node. Or it
 * gets all keys again, as they were at one revision that is not older than its position. All nodes have the same
 * changes and the same keys at each revision.
 */
import {
  type KeyState,
  listKeys,
  type MetadataImage,
  type RevisionChanges,
  type WatchBatch,
} from '@ottla/metadata-core';
import type { Report } from '../../checkers/violation.ts';
import type { Published } from './invariant.ts';

/** The changes of each revision below a prefix, as nodes published them. */
export class RevisionsKnown {
  readonly #prefix: string;
  readonly #report: Report;
  /** As text; only revisions with changes below the prefix. */
  readonly #changeTexts = new Map<number, string>();
  /** The keys below the prefix at each revision, as text. */
  readonly #states = new Map<number, string>();

  constructor(prefix: string, report: Report) {
    this.#prefix = prefix;
    this.#report = report;
  }

  published({ node, image, delta }: Published): void {
    if (delta.coordination !== undefined) this.#noteState(node, image);
    for (const { revision, keys } of delta.revisions) {
      const text = textOf(keys.filter(({ path }) => path.startsWith(this.#prefix)));
      const other = this.#changeTexts.get(revision);
      if (other !== undefined && other !== text)
        this.#report('watches', `revision ${revision} changed [${text}] on n${node}, and [${other}] elsewhere`);
      if (text !== '') this.#changeTexts.set(revision, text);
    }
  }

  /** All keys at a revision, as text. */
  at(revision: number): string {
    return this.#states.get(revision) ?? '';
  }

  #noteState(node: number, image: MetadataImage): void {
    const { revision } = image.coordination;
    const { keys } = listKeys(image, { prefix: this.#prefix, after: undefined, limit: Number.MAX_SAFE_INTEGER });
    const text = stateOf(keys);
    const other = this.#states.get(revision);
    if (other !== undefined && other !== text)
      this.#report('watches', `at revision ${revision} n${node} has [${text}], and others had [${other}]`);
    this.#states.set(revision, text);
  }

  /** All changes after one revision up to another one, as text. */
  between(after: number, upTo: number): string {
    const found = [...this.#changeTexts].filter(([revision]) => revision > after && revision <= upTo);
    return found
      .sort(([one], [other]) => one - other)
      .map(([, text]) => text)
      .join('; ');
  }
}

/** One watch: its position and the keys that it got. */
export class WatchRevisions {
  readonly #known: RevisionsKnown;
  readonly #report: Report;
  /** The watch has received all changes up to this revision. */
  position = 0;
  /** The keys of an incomplete restart of the watch. */
  #restart: KeyState[] = [];

  constructor(known: RevisionsKnown, report: Report) {
    this.#known = known;
    this.#report = report;
  }

  /** The stream broke. An incomplete restart begins again. */
  broken(): void {
    if (this.#restart.length > 0) this.position = 0;
    this.#restart = [];
  }

  /** Checks a batch that the watch has received against the changes that the nodes have published. */
  took(batch: WatchBatch): void {
    if (batch.restarted) {
      for (const { key } of batch.keys) if (key !== undefined) this.#restart.push(key);
      if (!batch.more) this.#restarted(batch.revision);
      return;
    }
    const expected = this.#known.between(this.position, batch.revision);
    const text = textOf(batch.keys);
    if (batch.revision < this.position)
      this.#report('watches', `a watch goes back from ${this.position} to ${batch.revision}`);
    if (text !== expected)
      this.#report(
        'watches',
        `from ${this.position} to ${batch.revision} a watch gets [${text}] instead of [${expected}]`,
      );
    this.position = batch.revision;
  }

  #restarted(revision: number): void {
    const text = stateOf(this.#restart);
    this.#restart = [];
    const expected = this.#known.at(revision);
    if (revision < this.position)
      this.#report('watches', `a watch restarts at ${revision}, but was at ${this.position}`);
    if (text !== expected)
      this.#report('watches', `a watch that restarts at ${revision} gets [${text}] instead of [${expected}]`);
    this.position = revision;
  }
}

function stateOf(keys: readonly KeyState[]): string {
  return keys.map(({ path, modRevision }) => `${path} ${modRevision}`).join('; ');
}

type KeyEvent = RevisionChanges['keys'][number];

function textOf(keys: readonly KeyEvent[]): string {
  return keys.map(({ kind, path, key }) => `${kind} ${path} ${key?.modRevision ?? ''}`).join('; ');
}
