/**
 * Node.js 20 spends 0.15 s on NODE_EXTRA_CA_CERTS at every start, and the tests start hundreds of processes. The test
 * runners therefore rename the variable.
 */
export function withoutExtraCertificates(): NodeJS.ProcessEnv {
  const { NODE_EXTRA_CA_CERTS, ...environment } = process.env;
  return { EXTRA_CERTIFICATES: NODE_EXTRA_CA_CERTS, ...environment };
}

/** The environment for npm, which may need the certificates to reach its registry. */
export function withExtraCertificates(): NodeJS.ProcessEnv {
  return { NODE_EXTRA_CA_CERTS: process.env.EXTRA_CERTIFICATES, ...process.env };
}
