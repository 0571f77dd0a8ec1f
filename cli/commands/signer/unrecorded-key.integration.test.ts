import assert from 'node:assert/strict';
import { cpSync, existsSync, linkSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { isSoundRecord, RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { signerMetrics } from '#actors/pocket/signer/metrics.ts';
import { Signer } from '#actors/pocket/signer/signer.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { devnetGenesis } from '#config/devnet.ts';
import { homeLayout } from '#config/home-layout.ts';
import { findHeldFounder, holdUnlessUnused } from '#config/unrecorded-key.ts';
import { loadKey } from '#keys/keystore.ts';
import { systemClock } from '#runtime/clock.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { runCommandWith } from '../../testing/in-process.ts';
import { recordOwner, signerHome } from './home.ts';

const REMOTE = '/ip4/127.0.0.1/tcp/1/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA';

/** A founder who has created a key in the home `a`. first.json and second.json are launches with that key. */
async function newFounder(year: number) {
  const cwd = temporaryDirectory();
  const at = (path: string): string => join(cwd, path);
  const run = async (line: string): Promise<string> => {
    const words = line.split(' ').map((word) => word.replace(/^\.\//, `${cwd}/`));
    const { code, stderr } = await runCommandWith({ cwd }, words);
    assert.equal(code, 0, stderr);
    return stderr;
  };
  await run('keys create --name validator --home ./a --unencrypted --mnemonic-out ./words');
  const validators = [{ ...(await loadKey(at('a/keys/validator.json'))), serviceUrl: '127.0.0.1:1' }];
  const entries = { genesis_time: `${year}-01-01T00:00:00Z` };
  for (const chainId of ['first', 'second'])
    writeFileSync(at(`${chainId}.json`), devnetGenesis({ chainId, validators, funded: [], entries }));
  return {
    at,
    run,
    init: (home: string) => run(`init --home ./${home} --genesis ./first.json --unencrypted`),
    relaunch: (home: string) => run(`genesis relaunch ./second.json --home ./${home}`),
    copy: (from: string, to: string) => cpSync(at(from), at(to), { recursive: true }),
    remove: (path: string) => rmSync(at(path), { recursive: true }),
    /** Opens the signer as a start does. @returns whether it may sign */
    async start(name: string): Promise<boolean> {
      const home = signerHome({ home: at(name) });
      const { layout, config, genesis } = home;
      const warning = await findHeldFounder(home);
      await holdUnlessUnused(home);
      if (config.signer.remote !== '') return false;
      const start = { ...config, networkId: genesis.networkId, validators: genesisValidators(genesis).list };
      const environment = { clock: systemClock, log: pino({ enabled: false }), metrics: signerMetrics(new Registry()) };
      (await Signer.open({ ...start, unusedKeyMark: layout.unusedKeyMark }, environment)).close();
      const found = RecordFile.inspect(config.signer.record_file)!;
      assert.equal(warning !== null, found.stored.guard.hold?.reason === 'unrecorded', 'a held founder is warned');
      return isSoundRecord(found, await recordOwner(home));
    },
  };
}

type Founder = Awaited<ReturnType<typeof newFounder>>;

/** Each prepares the home `b`, after `init` has run in `a`. */
type Story = (founder: Founder) => Promise<unknown>;

const rename = ({ at }: Founder): void => renameSync(at('a'), at('b'));

/** What `mv` does between file systems. */
const moveAcross: Story = async ({ copy, remove }) => {
  copy('a', 'b');
  remove('a');
};

const SIGNS: Record<string, Story> = {
  'the renamed home': async (founder) => rename(founder),
  'a home that imported the empty record, which stops the first': async ({ copy, run, start }) => {
    copy('a', 'b');
    await run('signer export --home ./a --out ./record.json');
    await run('signer import ./record.json --home ./b --yes');
    assert.equal(await start('a'), false);
  },
  'a home of an earlier release, once it is accepted': async (founder) => {
    rename(founder);
    founder.remove('b/keys/validator.unused');
    assert.match(await founder.run('signer status --home ./b'), /^warning: .*signs nothing.*--unsigned-from 1/);
    await founder.run('signer accept --home ./b --sole-signer --unsigned-from 1');
  },
  'the home of a second launch': async (founder) => {
    await founder.start('a');
    await founder.relaunch('a');
    rename(founder);
  },
  'a home that skipped the first launch': async (founder) => {
    await founder.relaunch('a');
    rename(founder);
  },
};

const WAITS: Record<string, Story> = {
  'a backup of keys/': async ({ copy, init }) => {
    copy('a/keys', 'b/keys');
    assert.match(await init('b'), /^warning: .*signs nothing.*SIGNER_RECORD_INCOMPLETE/m);
  },
  'a backup of the home': async ({ copy }) => copy('a', 'b'),
  'a backup that replaces the home': async (founder) => {
    const { copy, remove } = founder;
    copy('a', 'saved');
    remove('a');
    copy('saved', 'a');
    assert.equal(await founder.start('a'), false);
    rename(founder);
  },
  'a backup of hard links': async ({ at, init, start }) => {
    mkdirSync(at('b/keys'), { recursive: true });
    for (const file of ['validator.json', 'validator.unused']) linkSync(at(`a/keys/${file}`), at(`b/keys/${file}`));
    await start('a');
    await init('b');
  },
  'a recovered key': async ({ run, init }) => {
    await run('keys recover --name validator --home ./b --mnemonic-file ./words --unencrypted');
    await init('b');
  },
  'the home that created it, after it was deleted and recovered': async (founder) => {
    founder.remove('a/keys/validator.json');
    await founder.run('keys recover --name validator --home ./a --mnemonic-file ./words --unencrypted');
    rename(founder);
  },
  'a key that is imported over that of a new home': async ({ run, init, remove }) => {
    await init('b');
    remove('b/keys/validator.json');
    await run('keys import ./a/keys/validator.json --name validator --home ./b --unencrypted');
  },
  "a remote signer's home without an import": async ({ copy }) => {
    for (const file of ['config.json', 'genesis.json', 'keys/validator.json']) copy(`a/${file}`, `b/${file}`);
  },
  'a home that returns from a remote signer': async (founder) => {
    for (const remote of [REMOTE, '']) {
      setConfig(homeLayout(founder.at('a')), { signer: { remote } });
      if (remote !== '') await founder.start('a');
    }
    rename(founder);
  },
  'a home whose record was deleted': async (founder) => {
    await founder.start('a');
    founder.remove('a/signer');
    rename(founder);
  },
  'a backup that repeats the second launch': async ({ copy, start, relaunch }) => {
    await start('a');
    copy('a', 'b');
    assert.match(await relaunch('b'), /^warning: .*signs nothing/m);
  },
  'a backup from just before the second launch': async ({ copy, start, relaunch }) => {
    await start('a');
    await relaunch('a');
    copy('a', 'b');
  },
};

async function signsAfter(story: Story, year: number): Promise<boolean> {
  const founder = await newFounder(year);
  assert.doesNotMatch(await founder.init('a'), /signs nothing/);
  await story(founder);
  const signs = await founder.start('b');
  assert.equal(existsSync(founder.at('b/keys/validator.unused')), false);
  return signs;
}

for (const [name, story] of Object.entries(SIGNS))
  test(`a founder's key signs in ${name}`, async () => assert.ok(await signsAfter(story, 2020)));

for (const [name, story] of Object.entries(WAITS)) {
  test(`a founder's key does not sign in ${name}, before or after the genesis time`, async () => {
    assert.deepEqual([await signsAfter(story, 2020), await signsAfter(story, 2999)], [false, false]);
  });
}

test('a home that was moved to another file system signs only if it starts before the genesis time', async () => {
  assert.deepEqual([await signsAfter(moveAcross, 2020), await signsAfter(moveAcross, 2999)], [false, true]);
});
