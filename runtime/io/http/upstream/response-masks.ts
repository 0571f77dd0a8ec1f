import type { BackendSecrets } from './backend-secrets.ts';
import { Redactor } from './redactor.ts';

/** These name the backend's machines by addresses that the configuration does not contain. */
export const UPSTREAM_HEADER = /^(?:via|x-served-by|x-(?:backend|upstream|forwarded)(?:-.*)?|x-real-ip|forwarded)$/;
/** The `error` member of a JSON-RPC response follows only its version and id. */
const ERROR_START_BYTES = 96;

/** Chooses how strictly each part of a backend's response is masked. */
export class ResponseMasks {
  /** For headers and error responses. */
  readonly strict: Redactor;
  /** For results, in which a short credential may be a coincidence. */
  readonly results: Redactor;

  constructor({ credentials, shortCredentials, addresses }: BackendSecrets, masksResults = true) {
    this.strict = new Redactor([...credentials, ...shortCredentials, ...addresses]);
    this.results = new Redactor(masksResults ? [...credentials, ...addresses] : []);
  }

  /** Returns the same object if it contains no secret. */
  body(status: number, body: Uint8Array): Uint8Array {
    const start = Buffer.from(body.subarray(0, ERROR_START_BYTES)).toString('latin1');
    // JSON-RPC sends its errors with status 200.
    const isError = status >= 300 || (start.includes('"error"') && !start.includes('"result"'));
    return (isError ? this.strict : this.results).bytes(body);
  }
}
