import { Option } from 'commander';
import { convertIfBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { checkOwner } from '#chain/state/param-value.ts';
import { isOwnerParam, RELAY_PARAMS } from '#chain/state/params.ts';
import { usageError } from '../../terminal/terminal.ts';

/** Makes an address the owner of every parameter. Those of later versions default to `acl_owner`. */
export function ownerParams(owner: string | undefined): Record<string, string> {
  if (owner === undefined) return {};
  return Object.fromEntries([...RELAY_PARAMS.keys()].filter(isOwnerParam).map((name) => [name, owner]));
}

/** @throws USAGE, ADDRESS_INVALID */
export function parseOwner(text: string, prefix: string): string {
  const address = normalizeHex(convertIfBech32(text, prefix));
  const fix = checkOwner(address);
  if (fix !== null) throw usageError(`--owner is invalid: ${fix}`);
  return address;
}

export function protocolVersionOption(): Option {
  const description = 'protocol version of a new network; an earlier release can join only the versions that it knows';
  return new Option('--protocol-version <n>', description).choices(
    Array.from({ length: LATEST_VERSION }, (_, index) => String(index + 1)),
  );
}
