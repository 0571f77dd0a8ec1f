import { blob, embedded, head, join, list, record, text, uint } from '#actors/byron/chain/cbor-writer.ts';
import type { Installer, Version } from '#actors/byron/chain/governance.ts';
import { digest } from '#actors/byron/chain/hashes.ts';
import { FEE_PARTS, PARAMETERS, type Parameters } from '#actors/byron/chain/parameters.ts';
import { compareVersions, type UpdateState } from '#actors/byron/ledger/core/updates.ts';

const MAP = 5;
const TAG = 6;
const SET_TAG = 258;
/** The parameters before the soft fork rule, which are plain numbers. */
const PLAIN_PARAMETERS = PARAMETERS.slice(0, PARAMETERS.indexOf('initThd'));

type Entry = readonly [key: string, value: Uint8Array | undefined];

/** Encodes the result of Byron's only ledger query, GetUpdateInterfaceState. */
export function encodeUpdateState(updates: UpdateState, epoch: bigint): Uint8Array {
  const { version, parameters, candidates, applications, releases, proposals } = updates;
  const byProposal = (value: (one: (typeof proposals)[number]) => Uint8Array | undefined): Uint8Array =>
    map(
      proposals.map((one) => [one.id, value(one)]),
      hash,
    );
  const endorsements = proposals
    .flatMap(({ protocol, endorsers }) => (protocol ? endorsers.toSorted().map((key) => ({ ...protocol, key })) : []))
    .sort((a, b) => compareVersions(a.version, b.version));
  const software = Object.entries(applications).map(([name, number]): Entry => {
    const { slot = 0n, installers = [] } = releases.find((one) => one.name === name) ?? {};
    return [name, record(uint(number), uint(slot), encodeInstallers(installers))];
  });
  return record(
    uint(epoch),
    encodeVersion(version),
    encodeParameters(parameters),
    list(
      ...candidates.map((one) => record(uint(one.slot), encodeVersion(one.version), encodeParameters(one.parameters))),
    ),
    map(software, text),
    byProposal(
      ({ protocol }) => protocol && record(encodeVersion(protocol.version), encodeParameters(protocol.parameters)),
    ),
    // A confirmed software proposal has become the application's version.
    byProposal(({ application: one, confirmed }) =>
      one === undefined || confirmed !== undefined
        ? undefined
        : record(record(text(one.name), uint(one.version)), encodeInstallers(one.installers)),
    ),
    byProposal(({ confirmed }) => (confirmed === undefined ? undefined : uint(confirmed))),
    byProposal(({ voters }) => (voters.length === 0 ? undefined : set(voters.toSorted().map(hash)))),
    set(endorsements.map((one) => record(encodeVersion(one.version), hash(one.key)))),
    byProposal(({ slot }) => uint(slot)),
  );
}

export function encodeVersion(version: Version): Uint8Array {
  return record(...version.map(uint));
}

function encodeParameters(parameters: Parameters): Uint8Array {
  const { initThd, minThd, thdDecrement, baseFee, multiplier, unlockStakeEpoch } = parameters;
  return record(
    ...PLAIN_PARAMETERS.map((name) => uint(parameters[name])),
    record(uint(initThd), uint(minThd), uint(thdDecrement)),
    record(uint(0), embedded(record(uint(baseFee * FEE_PARTS), uint(multiplier)))),
    uint(unlockStakeEpoch),
  );
}

/** Only the second of an installer's four hashes is in use. The others are the hash of one zero byte. */
function encodeInstallers(installers: readonly Installer[]): Uint8Array {
  const unused = blob(digest(Uint8Array.of(0)));
  return map(
    installers.map((one) => [one.system, record(unused, hash(one.hash), unused, unused)]),
    text,
  );
}

/** A map with ascending keys. Entries without a value are left out. */
function map(entries: readonly Entry[], encodeKey: (key: string) => Uint8Array): Uint8Array {
  const sorted = entries.toSorted(([a], [b]) => (a < b ? -1 : 1));
  const pairs = sorted.flatMap(([key, value]) => (value === undefined ? [] : [join(encodeKey(key), value)]));
  return join(head(MAP, pairs.length), ...pairs);
}

function set(elements: readonly Uint8Array[]): Uint8Array {
  return join(head(TAG, SET_TAG), record(...elements));
}

function hash(hex: string): Uint8Array {
  return blob(Buffer.from(hex, 'hex'));
}
