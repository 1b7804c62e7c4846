/** Errors for the program that starts a server. Clients of the server see HTTP statuses instead. */
export type ApiServerErrorCode =
  | 'APISERVER_OPTION_INVALID' // an option of startApiServer is invalid
  | 'APISERVER_LISTEN_FAILED' // the server can't listen on the port; `cause` is the system's error
  | 'APISERVER_USER_UNKNOWN'; // no token belongs to that user

/** An error of the program that starts or controls a server. Its `code` is API, and its message is not. */
export class ApiServerError extends Error {
  readonly code: ApiServerErrorCode;

  constructor(code: ApiServerErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'ApiServerError';
    this.code = code;
  }
}

/** Whether `error` is an `ApiServerError`. */
export function isApiServerError(error: unknown): error is ApiServerError {
  return error instanceof ApiServerError;
}
