import { type ListedObject, type ObjectRange, type ObjectStore, ObjectStoreError, type Timers } from '@ottla/base';
import { joined } from './disk/growable-bytes.ts';

export interface ObjectRequest {
  readonly kind: 'put' | 'get' | 'list' | 'delete';
  readonly key: string;
}

/** What happens to one request. It takes effect at the end of its delay. */
export interface ObjectFate {
  readonly delayMs?: number;
  /**
   * `fails`: an error, without an effect. `losesResponse`: an error after the effect. `arrivesLate`: an error at once, and the effect
   * after the delay. `hangs`: neither an effect nor a response. `corrupts`: a read returns a wrong byte.
   */
  readonly fault?: 'fails' | 'losesResponse' | 'arrivesLate' | 'hangs' | 'corrupts' | undefined;
}

/** Few keys, so that callers need several pages. */
const keysPerPage = 50;

/** An object store in memory, with delays and faults. */
export class VirtualObjectStore implements ObjectStore {
  readonly url: string = 'virtual://bucket';
  readonly objects: Map<string, Uint8Array> = new Map();
  /** Decides about each request. */
  fate: (request: ObjectRequest) => ObjectFate = () => ({});
  readonly #timers: Timers;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  put(key: string, parts: readonly Uint8Array[]): Promise<void> {
    const bytes = joined(parts);
    return this.#request({ kind: 'put', key }, () => void this.objects.set(key, bytes));
  }

  create(key: string, parts: readonly Uint8Array[]): Promise<void> {
    const bytes = joined(parts);
    return this.#request({ kind: 'put', key }, () => {
      if (this.objects.has(key)) throw new ObjectStoreError('alreadyExists', `${this.url}/${key} exists`);
      this.objects.set(key, bytes);
    });
  }

  get(key: string, range?: ObjectRange): Promise<Uint8Array> {
    return this.#request({ kind: 'get', key }, ({ fault }) => {
      const stored = this.objects.get(key);
      if (stored === undefined) throw new ObjectStoreError('notFound', `${this.url}/${key} does not exist`);
      const bytes = stored.slice(range?.position, range && range.position + range.length);
      if (fault === 'corrupts') bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
      return bytes;
    });
  }

  list(folder: string, after = ''): Promise<readonly ListedObject[]> {
    const isNext = (key: string): boolean => key.startsWith(folder) && key > after;
    return this.#request({ kind: 'list', key: folder }, () =>
      [...this.objects.keys()]
        .filter(isNext)
        .sort()
        .slice(0, keysPerPage)
        .map((key) => ({ key, bytes: this.objects.get(key)?.length ?? 0 })),
    );
  }

  delete(key: string): Promise<void> {
    return this.#request({ kind: 'delete', key }, () => void this.objects.delete(key));
  }

  /** Other processes go on using the store. */
  close(): void {
    return;
  }

  /** Runs `effect` with the delay and the fault that `fate` chooses for this request. */
  #request<Result>(request: ObjectRequest, effect: (fate: ObjectFate) => Result): Promise<Result> {
    const fate = this.fate(request);
    const { delayMs = 0, fault } = fate;
    return new Promise((resolve, reject) => {
      const fail = (): void =>
        reject(new ObjectStoreError('unavailable', `cannot ${request.kind} ${this.url}/${request.key}: no response`));
      if (fault === 'arrivesLate') fail();
      if (fault === 'hangs') return;
      this.#timers.after(delayMs, () => {
        if (fault === 'fails' || fault === 'losesResponse') fail();
        if (fault !== 'fails') new Promise<Result>((done) => done(effect(fate))).then(resolve, reject);
      });
    });
  }
}
