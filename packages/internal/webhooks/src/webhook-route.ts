/** The contract between the listener and the code behind one URL path. */

/** An HTTP status with a JSON string, or with a sentence about what is wrong with the request. */
export interface Reply {
  readonly code: number;
  readonly body: string;
}

/** Responds to the body of one request. The listener has limited its size. */
export type Route = (body: string) => Reply | Promise<Reply>;

export const notJson: Reply = { code: 400, body: 'the body is not JSON' };
