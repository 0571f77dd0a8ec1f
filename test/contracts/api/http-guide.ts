import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { python } from '#test/e2e/requirements.ts';
import { codeBlocks, pasteIntoShell, ROOT } from '#test/support/pages.ts';
import { installPython } from '#test/support/python.ts';

const PAGE = 'docs/develop/http.md';

/**
 * Follows the guide to the HTTP API, with its Python example.
 * @param directory has a running `localnet`
 * @param PACKAGE the root of the package or checkout
 */
export async function followHttpGuide(directory: string, PACKAGE: string): Promise<void> {
  const missing = python();
  assert.ok(missing === null || process.env.CI !== 'true', `${PAGE} needs ${missing}`);
  if (missing !== null) return console.log(`skipped: ${PAGE} needs ${missing}`);
  const interpreter = installPython('pay-py', join(ROOT, 'test/contracts/api/requirements.txt'));
  const blocks = codeBlocks(PAGE, 'sh');
  const paste = (commands: string) => pasteIntoShell(directory, commands, { PACKAGE });

  assert.match(await paste(blocks.get('Read')!), /"coins":\[{"amount":"0"/);
  const paid = await paste(
    blocks.get('Pay from Python')!.replace(/^pip .*/m, `source '${dirname(interpreter)}/activate'`),
  );
  const [, hash] = /^Signed (\w{64})\nCommitted .*\nDeposit of 1500000 uPOKT with the memo '1042'$/m.exec(paid) ?? [];
  assert.ok(hash, paid);
  assert.equal(JSON.parse(await paste(blocks.get('Page through a history')!)).changes[0].hash, hash);
  // A subscription never ends, so curl is stopped after the first event.
  const event = await paste(`exec 3< <(exec ${blocks.get('Subscribe')}); grep -m 1 ^data: <&3; kill $! || true`);
  assert.ok(event.includes(hash), event);
  assert.equal(JSON.parse(await paste(blocks.get('Handle errors')!)).code, 'BLOCK_NOT_FOUND');
}
