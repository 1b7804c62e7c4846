/** A problem with a file's content. The message never quotes the file, which may hold credentials. */
export class FileError extends Error {
  override readonly name = 'FileError';
  readonly line: number | undefined;

  /** Without a `line`, the message continues a sentence that begins with the file's name. */
  constructor(message: string, line?: number) {
    super(message);
    this.line = line;
  }

  /** The message behind the file's name and the line. */
  of(file: string): string {
    return this.line === undefined ? `${file} ${this.message}` : `${file}:${this.line}: ${this.message}`;
  }
}
