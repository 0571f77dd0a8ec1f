import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { python } from '#test/e2e/requirements.ts';
import { codeBlocks, pasteIntoShell, ROOT } from '#test/support/pages.ts';
import { installPython } from '#test/support/python.ts';

const PAGE = 'docs/develop/http.md';
/** Of Ethereum, new and without a checksum, a placeholder, and a group that does not exist. */
const LOST_RECIPIENTS = [
  '0x71C7656EC7ab88b098defB751B7401B5f6d8976F',
  '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7ab',
  ...['', Buffer.from('Group:').toString('hex').padEnd(40, '1')].map((hex) => toBech32(hex.padEnd(40, '0'), 'poto')),
];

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
  assert.match(JSON.parse(await paste(blocks.get('Check a recipient')!)).problem, /like Ethereum's/);
  const pay = blocks.get('Pay from Python')!.replace(/^pip .*/m, `source '${dirname(interpreter)}/activate'`);
  const paid = await paste(pay);
  const refused = await paste(
    pay.replace(
      /^(PYTHONPATH.*)"\$SHOP"(.*)$/m,
      `for TO in ${LOST_RECIPIENTS.join(' ')}; do $1"$TO"$2 2>&1 || true; done`,
    ),
  );
  assert.equal(refused.match(/^Nothing was signed: /gm)?.length, LOST_RECIPIENTS.length, refused);
  const [, hash] = /^Signed (\w{64})\nCommitted .*\nDeposit of 1500000 uPOKT with the memo '1042'$/m.exec(paid) ?? [];
  assert.ok(hash, paid);
  assert.equal(JSON.parse(await paste(blocks.get('Page through a history')!)).changes[0].hash, hash);
  // A subscription never ends, so curl is stopped after the first event.
  const event = await paste(`exec 3< <(exec ${blocks.get('Subscribe')}); grep -m 1 ^data: <&3; kill $! || true`);
  assert.ok(event.includes(hash), event);
  assert.equal(JSON.parse(await paste(blocks.get('Handle errors')!)).code, 'BLOCK_NOT_FOUND');
}
