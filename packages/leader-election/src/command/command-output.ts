/** Where a command writes: its result, and its errors. */
export interface RaftCommandOutput {
  out(text: string): void;
  err(text: string): void;
}
