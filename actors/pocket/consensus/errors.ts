/** The error codes of consensus. */
export const CONSENSUS_ERRORS = {
  NOT_MANUAL: 'Views can be triggered only in manual mode. This node starts them automatically.',
  CONSENSUS_STARTING: "Consensus is still loading the chain tip and the signer's record. Retry shortly.",
  CONSENSUS_FORK:
    'Two different blocks are certified at one height, or the database holds a block other than the decided one. More validators are faulty than the protocol tolerates. Stop the network and compare the chains.',
  CONSENSUS_LOCK_INVALID:
    "The signer's record contains a certificate that this network's validators did not sign. The key, the record and the genesis file do not belong to the same network.",
  SYNC_BLOCKS_PRUNED:
    'No peer that is ahead has the blocks that this node needs. Either none offers a usable snapshot, or this node uses none because it is an archive that has blocks, or database.start_from is "genesis". It keeps looking for peers. Connect it to an archive node (p2p.peers), or give up its history with `potoroo snapshot restore`.',
  CONSENSUS_JOURNAL_IO:
    'The consensus journal cannot be opened, read or written. Check the owner of its directory, the disk and the free space, or change consensus.journal_file. A starting node exits. A running node continues without a journal until the next height.',
  CONSENSUS_JOURNAL_FOREIGN:
    'consensus.journal_file points to a file that is not a consensus journal. The file was not modified. Choose an unused path, or remove the setting.',
  PARENT_DIFFERS:
    "A decided block does not follow this node's tip, so the node is on another chain. Check its genesis file and database.",
} as const;
