import type { StoredHeader } from '#actors/pocket/persistence/protocol.ts';
import type { ValidatorChange } from '#api/routes/proofs.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { decodeValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Serializable } from './json.ts';

export function renderValidatorChange({ header, commitQc, validators }: StoredHeader): Serializable<ValidatorChange> {
  return {
    height: decodeHeader(header).height,
    header: toHex(header),
    commit_qc: toHex(commitQc),
    next_validators: renderValidatorSet(validators),
  };
}

export function renderValidatorSet(validators: Uint8Array): ValidatorChange['next_validators'] {
  return decodeValidatorSet(validators).list.map(({ address, publicKey, power }) => ({
    address: toHex(address),
    public_key: toHex(publicKey),
    power: power.toString(),
  }));
}
