import { isIP } from 'node:net';
import { InvalidArgumentError, Option } from 'commander';
import type { RecordOwner } from '#actors/pocket/signer/core/record.ts';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { eraseMark } from '#actors/pocket/signer/io/unused-key-mark.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { findLaunchProblem } from '#config/launch-check.ts';
import { loadConfig } from '#config/load.ts';
import { isUnusedKey, type SignerHome } from '#config/unrecorded-key.ts';
import { type CommonFlags, resolveHome, type TargetFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { findRecordHolder, lockHome } from '../../process/lock.ts';
import { confirm, note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { handoverCommand } from './handover.ts';
import { recordOwner, signerHome } from './home.ts';
import { formatRecordStatus, type RecordStatus, recordStatus } from './status.ts';
import { acceptRecord, exportRecord, importRecord, readExport } from './transfer.ts';
import { warnOfHeldFounder } from './unrecorded-key.ts';

interface ExportFlags extends CommonFlags {
  out: string;
}
interface RiskFlags extends CommonFlags {
  soleSigner: boolean;
}
interface ImportFlags extends RiskFlags {
  yes: boolean;
}
interface AcceptFlags extends RiskFlags {
  height?: bigint;
  unsignedFrom?: bigint;
}
interface ServeFlags extends CommonFlags {
  listen: string;
  allow: string[];
  passwordFile?: string;
  metrics?: { host: string; port: number };
}

/** Enough for a node and its standbys. A longer list would defeat the purpose of an allowlist. */
const MAX_ALLOWED = 16;
/** The format of a libp2p peer ID for an Ed25519 key. */
const PEER_ID = /^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$/;

/** The risk is spelled out, because this confirmation is the last safeguard against a fork. */
const SOLE_SIGNER = 'confirm that no other process signs with this key (two signers can fork the chain)';

export function signerCommand(): Command {
  return new Command('signer')
    .description("Inspect or move a validator's safety record, run a remote signer, or hand over to a standby")
    .examples(
      'potoroo signer status --home ./node',
      'potoroo signer export --home ./node --out ./record.json    on the old machine, after stopping the node',
      'potoroo signer import ./record.json --home ./node          on the new machine, after stopping its node',
    )
    .addCommand(statusCommand())
    .addCommand(exportCommand())
    .addCommand(importCommand())
    .addCommand(acceptCommand())
    .addCommand(idCommand())
    .addCommand(serveCommand())
    .addCommand(handoverCommand());
}

function statusCommand(): Command {
  return withNode(new Command('status'))
    .description('Show what the validator key last signed and whether it can sign. The node may be running')
    .jsonOption()
    .examples('potoroo signer status --node 1', 'potoroo signer status --home ./node --json')
    .action(async (flags: CommonFlags) => {
      const home = signerHome(flags);
      if (home.config.signer.remote !== '') return showRemote(home, flags.json);
      const file = home.config.signer.record_file;
      const user = await findRecordHolder(file, home.layout);
      showStatus(recordStatus(file, await recordOwner(home), user), file, flags.json);
      const problem = await findLaunchProblem(home.layout);
      if (problem !== null) note(`warning: ${problem}`);
      await warnOfHeldFounder(home);
    });
}

function exportCommand(): Command {
  return withNode(new Command('export'))
    .description('Export the safety record, without the key, and stop this home from signing. The node must be stopped')
    .requiredOption('--out <file>', 'file to write (must not exist)')
    .jsonOption()
    .examples('potoroo signer export --home ./node --out ./record.json')
    .action(async (flags: ExportFlags) => {
      const { state } = await withRecord(flags, (file, owner, home) => {
        // A key that has never been started moves with an empty record.
        if (isUnusedKey(home, toHex(owner.address))) RecordFile.open(file, owner).file.close();
        return exportRecord(file, owner, flags.out);
      });
      const { height, round, step } = state;
      if (flags.json) printJson({ out: flags.out, height, round, step });
      else print(`${flags.out}: exported everything signed up to height ${height}, round ${round}`);
      note('This home no longer signs. To undo that, run `signer import` or `signer accept --sole-signer` in it.');
    });
}

function importCommand(): Command {
  return withNode(new Command('import'))
    .description('Merge an export into the safety record, keeping the higher position. The node must be stopped')
    .argument('<file>', 'file written by `potoroo signer export`')
    .option('--yes', 'skip the confirmation that the other signer is stopped', false)
    .option('--sole-signer', SOLE_SIGNER, false)
    .jsonOption()
    .notes(`
Without --sole-signer, the import is refused if the local record is a copy or lacks a vote that was seen on the chain.
The record of another key is replaced if that key has never signed, as on a full node.
`)
    .examples(
      'potoroo signer import ./record.json --home ./node',
      'potoroo signer import ./record.json --home ./node --yes --sole-signer',
    )
    .action(async (name: string, flags: ImportFlags) => {
      await withRecord(flags, async (file, owner) => {
        const exported = readExport(name, owner);
        if (!flags.yes && !(await confirm('Is the signer that this export came from permanently stopped?'))) {
          throw usageError('nothing was imported');
        }
        importRecord(file, owner, exported, flags.soleSigner);
        showStatus(recordStatus(file, owner), file, flags.json);
      });
    });
}

function acceptCommand(): Command {
  return withNode(new Command('accept'))
    .description(
      'Accept a copied, stale or exported safety record, or replace a lost one. Signing resumes at a later height',
    )
    .option('--sole-signer', SOLE_SIGNER, false)
    .option('--height <height>', 'current height of the network, for a copied, stale, new or lost record', heightIn)
    .addOption(
      new Option('--unsigned-from <height>', 'confirm that the key has signed nothing at or above this height')
        .argParser(firstHeightIn)
        .conflicts('height'),
    )
    .jsonOption()
    .notes(`
Signing resumes two heights after --height, or after the last vote seen from the key: the height in between may
already be in progress. If the network cannot decide that height without this key, it stays halted. In that case use
--unsigned-from, but only if you are certain that the key signed nothing there. Otherwise it double-signs.
The node must be stopped.
`)
    .examples(
      'potoroo signer accept --home ./node --sole-signer --height 81250',
      'potoroo signer accept --home ./node --sole-signer --unsigned-from 81251    the network is halted after 81250',
      'potoroo signer accept --home ./node --sole-signer --unsigned-from 1        no node has run with this key yet',
    )
    .action(async (flags: AcceptFlags) => {
      if (!flags.soleSigner) throw usageError(`pass --sole-signer to ${SOLE_SIGNER}`);
      await withRecord(flags, (file, owner) => {
        acceptRecord(file, owner, { reached: flags.height, unsignedFrom: flags.unsignedFrom });
        showStatus(recordStatus(file, owner), file, flags.json);
      });
    });
}

function idCommand(): Command {
  return withNode(new Command('id'))
    .description("Print this home's peer ID for the connection between a node and its remote signer")
    .jsonOption()
    .notes(`
A node's ID belongs in the signer's --allow, and the signer's at the end of the node's signer.remote. Neither needs to
be running or stopped. The key behind the ID, signer.remote_key_file, is created if it is missing.
`)
    .examples('potoroo signer id --home ./node', 'potoroo signer id --home ./signer')
    .action(async (flags: CommonFlags) => {
      const { linkPeerId } = await import('./link.ts');
      const peerId = await linkPeerId(loadConfig(resolveHome(flags).home).signer.remote_key_file);
      if (flags.json) printJson({ peer_id: peerId });
      else print(peerId);
    });
}

function serveCommand(): Command {
  return withNode(new Command('serve'))
    .description(
      'Run a remote signer that holds the key and safety record and signs for a node over an encrypted connection',
    )
    .option('--listen <host:port>', 'address to listen on', listenAddress, '/ip4/127.0.0.1/tcp/26659')
    .requiredOption(
      '--allow <peer id>',
      'peer id of a node that may connect (repeat it or use commas; one node is active, and the others are standbys)',
      allowed,
    )
    .option('--password-file <file>', 'file whose first line is the password of the key (default: prompt)')
    .option('--metrics <host:port>', 'serve /metrics and the probe /health on this address', parseHostPort)
    .jsonOption('print the addresses as JSON')
    .notes(`
The signer's home needs config.json, genesis.json, the validator key and the safety record. The node needs neither
the key nor the record. To get the peer id for --allow, run \`potoroo signer id\` on the node's home.
`)
    .examples(
      'potoroo signer serve --home ./signer --allow "$(potoroo signer id --home ./node)"',
      'potoroo signer serve --home ./signer --listen 10.0.0.2:26659 --allow NODE_PEER_ID,STANDBY_PEER_ID',
    )
    .action(async (flags: ServeFlags) => {
      const home = signerHome(flags);
      // Imported lazily, because libp2p is slow to load and other commands do not need it.
      const { serveSigner } = await import('./serve.ts');
      const { listen, allow, json, passwordFile, metrics } = flags;
      const release = await lockHome(home.layout);
      try {
        await serveSigner(home, { listen, allowed: new Set(allow), json, metrics, passwordFile });
      } finally {
        release();
      }
    });
}

function parseHostPort(text: string): { host: string; port: number } {
  const [, six, four, port] = /^(?:\[([0-9a-f:]+)\]|([\d.]+)):(\d{1,5})$/i.exec(text) ?? [];
  const host = six ?? four ?? '';
  if (isIP(host) === 0 || Number(port) > 65_535) {
    throw new InvalidArgumentError('Expected an address and a port, for example 127.0.0.1:26659 or [::1]:26659.');
  }
  return { host, port: Number(port) };
}

function listenAddress(text: string): string {
  const { host, port } = parseHostPort(text);
  return `/ip${isIP(host)}/${host}/tcp/${port}`;
}

function allowed(list: string, before: string[] = []): string[] {
  const ids = [...before, ...list.split(',').map((id) => id.trim())];
  if (!ids.every((id) => PEER_ID.test(id)))
    throw new InvalidArgumentError('Expected a peer id: 12D3KooW followed by 44 characters.');
  if (ids.length > MAX_ALLOWED) throw new InvalidArgumentError(`At most ${MAX_ALLOWED} nodes can be allowed.`);
  return ids;
}

function heightIn(text: string): bigint {
  if (!/^\d{1,18}$/.test(text)) throw new InvalidArgumentError('Expected a whole number.');
  return BigInt(text);
}

function firstHeightIn(text: string): bigint {
  const height = heightIn(text);
  if (height === 0n) throw new InvalidArgumentError('The first height is 1.');
  return height;
}

/** Runs an operation on a home's safety record while the home is locked. @throws HOME_IN_USE */
async function withRecord<T>(
  flags: TargetFlags,
  work: (file: string, owner: RecordOwner, home: SignerHome) => T | Promise<T>,
): Promise<T> {
  const home = signerHome(flags);
  const owner = await recordOwner(home);
  const release = await lockHome(home.layout);
  try {
    const result = await work(home.config.signer.record_file, owner, home);
    eraseMark(home.layout.unusedKeyMark);
    return result;
  } finally {
    release();
  }
}

/** For a node with a remote signer, shows what the signer needs to know about the node. */
async function showRemote({ config }: SignerHome, json: boolean): Promise<void> {
  const { remote, remote_key_file } = config.signer;
  const { linkPeerId } = await import('./link.ts');
  const peerId = await linkPeerId(remote_key_file);
  if (json) printJson({ remote, peer_id: peerId });
  else print([`signer   ${remote}`, `peer id  ${peerId}  (of this node, for --allow)`]);
}

function showStatus(status: RecordStatus | null, file: string, json: boolean): void {
  if (json) printJson(status);
  else if (status === null) print(`no record ${file}: this home has signed nothing`);
  else print(formatRecordStatus(status));
}
