import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { HostedValidator } from './node/hosted.ts';
import { keysOf } from './node/keys.ts';

const home = temporaryDirectory();

test('the actor runs a chain with the real signer, and continues when either of them is killed', async () => {
  const { validators, seeds } = keysOf(1);
  const [seed] = seeds.values();
  const validator = await HostedValidator.start(home, validators, seed!);
  const { disk, host } = validator;
  const committed = () => disk.committed.length;

  await host.advance(10_500);
  assert.ok(committed() >= 9, `${committed()} blocks`);
  for (const name of ['signer', 'consensus', 'utility', 'persistence']) {
    const before = committed();
    await host.kill(name);
    await host.advance(700);
    await host.restart(name);
    await host.advance(6_000);
    assert.ok(committed() >= before + 3, `${committed() - before} blocks after ${name} was killed`);
    const { gapChecks } = validator;
    await validator.reportDamagedChange();
    assert.equal(validator.gapChecks, gapChecks + 1, 'a damaged change makes consensus look for the gap');
  }

  const { height, uptime } = await validator.state();
  assert.ok(uptime && uptime.blocks > 3 && uptime.missed === 0, 'it has signed every block');
  assert.equal(height, BigInt(committed()) + 1n);
  const refused = await validator.answer(validator.consensus.ask('trigger', {})).catch((error: unknown) => error);
  assert.ok(hasCode(refused, 'NOT_MANUAL'));
  await host.stop();
});

for (const early_blocks of [true, false]) {
  test(`with early_blocks ${early_blocks}, an idle chain commits a transaction ${early_blocks ? 'at once' : 'after the interval'}`, async () => {
    const { validators, seeds } = keysOf(1);
    const [seed] = seeds.values();
    const validator = await HostedValidator.start(temporaryDirectory(), validators, seed!, {}, { early_blocks });
    const { disk, host } = validator;
    while (disk.committed.length < 4) await host.advance(50);
    await validator.reportMempool(1);
    while (disk.committed.length < 5) await host.advance(10);
    const [parentMs, blockMs] = disk.committed.slice(3).map(({ block }) => Number(block.header.timestamp_ms));
    const gapMs = blockMs! - parentMs!;
    assert.ok(early_blocks ? gapMs < 100 : gapMs === 500, `${gapMs} ms`);
    await host.stop();
  });
}

test('the actor reports silent validators, and a transaction that waits with a quorum, long before the chain counts as stalled', async () => {
  const { validators, seeds } = keysOf(4);
  const [seed] = seeds.values();
  const genesis = { empty_block_interval_ms: 600_000 };
  const validator = await HostedValidator.start(temporaryDirectory(), validators, seed!, genesis);
  const haltAfter = async (durationMs: number) => {
    await validator.host.advance(durationMs);
    const { halt, stalledSeconds } = await validator.state();
    assert.equal(stalledSeconds, 0);
    return halt === null ? '' : `${halt.code} ${halt.detail}`;
  };
  await validator.reportMempool(1);
  assert.equal(await haltAfter(3_000), '');
  assert.match(await haltAfter(4_000), /^VALIDATORS_SILENT 75% .*: \w{40}, \w{40}, \w{40}$/);
  assert.match(await haltAfter(58_000), /^VALIDATORS_SILENT /, 'without a quorum');
  await validator.reportPeers(validators.list.map(({ address }) => address));
  assert.match(await haltAfter(55_000), /^VALIDATORS_SILENT /);
  assert.match(await haltAfter(10_000), /^TRANSACTIONS_WAITING for 65 s: VALIDATORS_SILENT: 75% /);
  await validator.reportMempool(0);
  assert.equal(await haltAfter(0), '');
  await validator.host.stop();
});
