import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { loadKey } from '#keys/keystore.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { addressToBech32, Client, type LocalSigner, messages, signerFromKey, toHex } from '#sdk/client.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import { pasteIntoShell } from '#test/support/pages.ts';
import { startHome } from './start-home.ts';

const directory = temporaryDirectory();
const layout = homeLayout(join(directory, 'home'));
const STAKE = 20_000_000_000n;
let network: TestNetwork;
let client: Client;
let alice: LocalSigner;

const paste = (commands: string) => pasteIntoShell(directory, commands, { POTOROO_HOME: layout.home });
const keyAt = async (path: string) => signerFromKey((await loadKey(join(directory, path))).seed);

/** The founder keeps a quorum, so the other listed keys need no nodes. */
before(async () => {
  await paste(`
new_key() { potoroo keys create --name "$1" --keys-dir "$2/keys" --unencrypted --field "$3"; }
(umask 077; echo 'the password of the second home' > secret)
SECOND=$(potoroo keys create --name validator --keys-dir second/keys --password-file secret --field bech32)
ALICE=$(new_key alice home address)
OWNER=$(new_key owner home address)
potoroo genesis genesis.json --chain-id listed-1 --validator "$(new_key validator home public_key)@127.0.0.1:1" \\
  --stake ${10n * STAKE}upokt --owner "$OWNER" --account "$OWNER=${STAKE}upokt" --account "$ALICE=${10n * STAKE}upokt" \\
  --validator-allow-list "$SECOND,$(new_key validator signer bech32),$(new_key spare home address)"
potoroo init --genesis genesis.json --unencrypted
potoroo init --genesis genesis.json --home second --password-file secret`);
  network = await startHome(layout);
  client = new Client(network.node(1).rpc_url);
  alice = await keyAt('home/keys/alice.json');
});
after(() => network?.stop());

test('a key on another machine is staked with the proof that it makes offline, and not without', async () => {
  const { publicKey, address } = await keyAt('signer/keys/validator.json');
  const stake = `potoroo validator stake alice ${STAKE}upokt 127.0.0.1:1 --wait`;
  const prove = 'potoroo validator prove-key --key signer/keys/validator.json';
  await assert.rejects(paste(`${stake} --operator ${toHex(publicKey)}`), /the stake has no key proof/);
  await assert.rejects(paste(`${stake} $(${prove} "$OWNER")`), /is for another key, network, output/);
  await paste(
    `${stake} $(${prove} ${addressToBech32(alice.address)} --home signer --network-id listed-1 --valid-until 9000)`,
  );
  assert.equal((await client.actor('validator', address))?.outputAddr, alice.address);
  const { value: last } = await client.history(alice.address).next();
  assert.equal(last?.message.keyProofHeight, 9_000);
});

test("a stake for offline signing has the proof of the home's encrypted key", async () => {
  const output = await paste(`
potoroo validator stake "$ALICE" ${STAKE}upokt 127.0.0.1:1 --home second --node ${client.url} --generate-only > unsigned.json
potoroo tx sign unsigned.json --yes > signed.json
potoroo tx broadcast signed.json --wait
cat unsigned.json`);
  assert.match(output, /committed at height.*"key_proof"/s);
});

test('a group stakes a key of the key directory, and takes over all owners once it exists', async () => {
  const policy = { signer: alice.address, members: [alice.address], threshold: 1, delayBlocks: 0n };
  const group = messages.groupAddress(policy);
  const handOver = `potoroo governance set-owners owner ${group}`;
  await assert.rejects(paste(`${handOver} --generate-only`), /There is no group/);
  await client.send(alice, messages.createGroup(policy));
  await client.send(alice, messages.send({ from: alice.address, to: group, amount: STAKE }));
  const { publicKey, address } = await keyAt('home/keys/spare.json');
  await paste(
    `potoroo validator stake alice ${STAKE}upokt 127.0.0.1:1 --operator ${toHex(publicKey)} --group ${group} --wait`,
  );
  assert.equal((await client.actor('validator', address))?.outputAddr, group);
  await paste(`${handOver} --wait --allow OWNER_CHANGE`);
  const owners = [...(await client.params())].filter(([name]) => name.endsWith('_owner'));
  assert.deepEqual(new Set(owners.map(([, owner]) => owner)), new Set([group]));
});
