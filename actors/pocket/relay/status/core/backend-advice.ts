/** Pattern of the cause, and fix. The first match applies. */
export const BACKEND_ADVICE: readonly (readonly [RegExp, string])[] = [
  [/ALTNAME/, 'Use a host name in the URL that the certificate lists.'],
  [/CERT_HAS_EXPIRED|CERT_NOT_YET_VALID/, "Renew the backend's certificate, or correct this machine's clock."],
  [/CERT|UNABLE_TO_VERIFY/, 'If a private authority signed the certificate, set ca_file for this service.'],
  [/ERR_SSL|EPROTO/, 'Check whether the URL should start with http:// or https://.'],
  [/ENOTFOUND|EAI_AGAIN/, 'Check the host name in the URL.'],
  [/ECONNREFUSED|UNREACH|ETIMEDOUT|CONNECT_TIMEOUT/, 'Check that the backend is running, and the address in the URL.'],
  [/STATUS_40[137]/, "Check the credentials in this service's URL and headers."],
  [/STATUS_402|STATUS_429/, "The backend's quota or rate limit is used up."],
  [/QUEUE_TIMEOUT/, 'The backend is overloaded. If it has spare capacity, raise connections.'],
  [/HTTP_TIMEOUT/, 'Check the load of the backend, or raise timeout_ms.'],
];

/** The fix for a cause of a backend failure, such as ECONNREFUSED or STATUS_401. */
export function getBackendAdvice(cause: string): string | undefined {
  return BACKEND_ADVICE.find(([pattern]) => pattern.test(cause))?.[1];
}
