/** Coded errors of the signer. */
export const SIGNER_ERRORS = {
  SIGN_INVALID:
    'The request is not a valid consensus message: a field is missing or out of range, or the QC does not match.',
  SIGN_CONFLICT: 'A different message was already signed for the same height, round, step and type.',
  SIGN_BEHIND: 'A later height, round or step was already signed. The signer never signs an earlier one.',
  SIGN_LOCKED:
    'The validator is locked on another block at this height, and the proposal has no newer prepareQC for its own block.',
  SIGN_BELOW_FLOOR:
    'The safety record was created, imported or accepted at this height, so it does not show what the key signed there. Signing resumes at a later height.',
  SIGNER_RECORD_CORRUPT:
    'Both copies inside the safety record are damaged. Restore a backup from this machine or retire the key. Never delete the record of a key that may have signed.',
  SIGNER_RECORD_FOREIGN:
    'The safety record or export belongs to another key or network. If the record has no signature, `potoroo signer import` replaces it. Otherwise keep it, and put its key back or set signer.record_file to a new path before the import.',
  SIGNER_RECORD_COPIED:
    'The safety record was copied, restored from a backup, or moved from another machine or file system. Export and import it, or accept it.',
  SIGNER_RECORD_STALE:
    "The chain or the node's journal contains a signature by this key that is not in the safety record. The record is an old copy, or another signer uses the key.",
  SIGNER_RECORD_EXPORTED:
    'The safety record was exported, so this home follows the chain without signing. `potoroo signer import` or `potoroo signer accept` lets it sign again.',
  SIGNER_RECORD_INCOMPLETE:
    "The home has a key that it did not create, or has lost the key's safety record, so it follows the chain without signing. Import the old home's record, or run `potoroo signer accept`.",
  SIGNER_RECORD_MISSING: 'There is no safety record at this path, so nothing was signed from it.',
  SIGNER_RECORDS_CONTRADICT:
    'Two records of one key contain different messages for the same step. Two signers used the key at the same time.',
  SIGNER_EXPORT_INVALID: 'The file is damaged or was not written by `potoroo signer export`.',
  SIGNER_RECORD_LOCKED: 'Another running process uses this safety record. Stop it.',
  SIGNER_RECORD_CHANGED:
    'Another process modified the safety record while this one held it. Two nodes may be sharing one key. ' +
    'Stop one of them. A remote signer exits.',
  SIGNER_RECORD_TOO_LARGE: 'The quorum certificates do not fit the fixed size of the safety record.',
  SIGNER_RECORD_IO:
    'The safety record could not be read or synced to disk. Nothing is signed until the signer restarts. ' +
    'A remote signer exits.',
  SIGNER_VOTERS_FOREIGN: 'The validator set sent to the signer does not match the header.',
  SIGNER_VOTERS_FORGOTTEN: 'The signer no longer has the validator set of that height.',
  SIGNER_UNREACHABLE:
    'The remote signer is not connected. The node keeps reconnecting and retries its requests. Check that `potoroo signer serve` is running and allows this node.',
  SIGNER_PEER_GUESSABLE:
    "A peer ID in --allow or signer.remote has a private key that anyone can guess, such as the number 1. Replace it with the ID that `potoroo signer id` prints on the other side's home.",
  SIGNER_KEY_CHANGED:
    'The remote signer reconnected with a different validator key. If that is intended, restart the node.',
  SIGNER_OUTDATED:
    'The remote signer runs a release before 2.0.0, or signer.remote is not the address of a signer. Upgrade Potoroo on its machine and restart `potoroo signer serve`.',
  SIGNER_LINK_MALFORMED: 'The node and the remote signer run incompatible versions.',
  SIGNER_LINK_NETWORK: 'The node and the remote signer belong to different networks.',
  SIGNER_LINK_REPLACED:
    'Another node took over the connection to the remote signer. Give each node its own signer.remote_key_file.',
  SIGNER_STANDBY: 'The remote signer serves another node of this validator. This node follows the chain as a standby.',
  SIGNER_NO_STANDBY: 'A handover needs a remote signer that lists at least two nodes in --allow.',
  SIGNER_STANDBY_NOT_READY:
    'No standby is in sync and connected to a quorum of the validators, so the node stays active. Run `potoroo status` on the standby.',
  SIGNER_NO_ACTIVE_NODE:
    'The remote signer serves no node: the active one is gone, and no standby has reached the last signed height. Start the active node, or let a standby sync.',
  CERTIFICATE_INVALID: 'The request for a stream certificate has a malformed peer id or an expiry out of range.',
} as const;
