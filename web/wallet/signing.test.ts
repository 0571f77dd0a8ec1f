import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

/** The scenario `wallet` tests that `signing.ts` repeats the review of every form. This tests that no code avoids it. */

const WEB = new URL('../', import.meta.url);

const sources = readdirSync(WEB, { recursive: true, encoding: 'utf8' })
  .filter((path) => /(?<!\.test)\.tsx?$/.test(path))
  .map((path) => ({ path, code: readFileSync(new URL(path, WEB), 'utf8').replace(/^\s*(?:\/\*\*|\*|\/\/).*$/gm, '') }));

/** Each step towards a signature, and the only files that may take it. */
const STEPS: Record<string, readonly [use: RegExp, files: string[]]> = {
  "gets a wallet's signer": [/\b(?:untestedSigner|signerFrom\w+)\b/, ['wallet/session.ts']],
  'holds a signer': [/\b(?:Wallet|Local)Signer\b|client\/signer\.ts/, ['wallet/session.ts', 'wallet/signing.ts']],
  'asks the client or a signer to sign': [/\bclient\s*\.(?:send|relay)\b|\.sign\b/, []],
  'signs without the client': [
    /\b(?:sign(?:Transaction|Message|ForStorage|AndSend\w+)|sendTransaction)\b|import \{[^}]*\bsignReviewed\b/,
    ['wallet/signing.ts'],
  ],
  'names a signing feature of a wallet': [/solana:sign/, []],
  'signs a review': [/\.signReviewed\b/, ['wallet/steps/review.tsx']],
  'sends a transaction': [/\.(?:submit|broadcast)\(|\bbroadcastTx/, ['wallet/delivery.ts']],
};

test('the page has no way to sign but through the review', () => {
  for (const [step, [use, files]] of Object.entries(STEPS)) {
    const found = sources.filter(({ code }) => use.test(code)).map(({ path }) => path);
    assert.deepEqual(found.sort(), files, `the files in which the page ${step}. Use Account.signReviewed`);
  }
});

test('the one call that signs stands between two reviews', () => {
  const { code } = sources.find(({ path }) => path === 'wallet/signing.ts')!;
  const calls = code.match(/await isStillWanted\b|\b(?:sign(?!Reviewed)[A-Z]\w+|sendTransaction)\(/g);
  assert.deepEqual(calls, ['await isStillWanted', 'signForStorage(', 'await isStillWanted']);
});
