/** The renamed files of one log that wait for their removal, because reads may still use them. */
interface DeletedFile {
  readonly path: string;
  readonly dueMs: number;
  /** Only for the records of a segment. */
  readonly bytes?: number;
}

export class DeletedFiles {
  #files: DeletedFile[] = [];

  get isEmpty(): boolean {
    return this.#files.length === 0;
  }

  get bytes(): number {
    return this.#files.reduce((sum, { bytes = 0 }) => sum + bytes, 0);
  }

  add(file: DeletedFile): void {
    this.#files.push(file);
  }

  takeDue(nowMs: number): DeletedFile[] {
    const due = this.#files.filter(({ dueMs }) => dueMs <= nowMs);
    this.#files = this.#files.filter(({ dueMs }) => dueMs > nowMs);
    return due;
  }
}
