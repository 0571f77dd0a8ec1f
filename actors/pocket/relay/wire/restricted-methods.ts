import { NamePatterns, words } from './name-patterns.ts';

/**
 * The methods and paths that use a backend's own accounts, administer it, or show its internals. Nodes serve them on
 * loopback because they trust local callers, and behind a proxy every caller looks local. No service declares its
 * protocol, so all rows apply to every service.
 */
const RESTRICTED = {
  // geth, Erigon, reth, Nethermind and Besu. Each adds its own `debug_` methods, so only known reads are exempt.
  ethereum: `
    eth_sendTransaction* eth_sign* eth_resend eth_submitTransaction eth_getWork eth_submitWork eth_submitHashrate
    personal_* account_* admin_* miner_* engine_* testing_* debug_* ethash_* les_* perm_* plugins_*
    clique_propose clique_discard clique_produceBlock ibft_propose* ibft_discard* qbft_propose* qbft_discard*
    istanbul_propose istanbul_discard parity_set* parity_clearEngineSigner parity_netPeers txpool_clear opp2p_*`,
  // anvil, Hardhat, Ganache and `geth --dev`.
  development: 'anvil_* hardhat_* evm_* ganache_* tenderly_* dev_* eth_sendUnsignedTransaction wallet_* odyssey_send*',
  // Bitcoin Core and btcwallet. A wallet's reads show its owner's funds, and `listdescriptors` its private keys.
  bitcoinWallet: `
    abandontransaction abortrescan addhdkey addmultisigaddress backupwallet bumpfee createencryptedwallet
    createnewaccount createwallet* dumpprivkey dumpwallet encryptwallet enumeratesigners exportwatch* fundrawtransaction
    getaccount getaccountaddress getaddressesby* getaddressinfo getbalance getbalances gethdkeys getnewaddress
    getrawchangeaddress getreceivedby* gettransaction getunconfirmedbalance getwalletinfo importaddress
    importdescriptors importmulti importprivkey importprunedfunds importpubkey importwallet keypoolrefill listaccounts
    listaddressgroupings listaddresstransactions listalltransactions listdescriptors listlabels listlockunspent
    listreceivedby* listsinceblock listtransactions listunspent listwallet* loadwallet lockunspent migratewallet move
    newkeypool psbtbumpfee removeprunedfunds renameaccount rescanblockchain restorewallet send sendall sendfrom sendmany
    sendtoaddress setaccount sethdseed setlabel settxfee setwalletflag signmessage signrawtransaction
    signrawtransactionwithwallet simulaterawtransaction unloadwallet upgradewallet walletcreatefundedpsbt
    walletdisplayaddress walletlock walletpassphrase* walletprocesspsbt`,
  // Bitcoin Core and btcd.
  bitcoinNode: `
    addconnection addnode addpeeraddress clearbanned debuglevel disconnectnode dumptxoutset echoipc generate
    generateblock generateto* getaddednodeinfo getblockfrompeer getmemoryinfo getpeerinfo getrawaddrman getrpcinfo
    importmempool invalidateblock listbanned loadtxoutset logging mockscheduler node preciousblock prioritisetransaction
    pruneblockchain reconsiderblock savemempool sendmsgtopeer setban setgenerate setmocktime setnetworkactive stop
    verifychain`,
  // Sui's `unsafe_` methods only build transactions, so there is no pattern.
  cometbft: `
    dial_peers dial_seeds unsafe_flush_mempool unsafe_start_cpu_profiler unsafe_stop_cpu_profiler
    unsafe_write_heap_profile`,
  // The node's faucet signs an airdrop.
  solana: 'requestAirdrop setLogFilter validatorExit',
  // Go's profiler is also below /debug/.
  near: 'adv_* sandbox_* /debug /debug/*',
  potoroo: '/v1/node/* /v1/p2p/* /test-funds',
};

/** Traces and other reads that the patterns above would match. */
const EXEMPT = words(`
  debug_trace* debug_getRaw* debug_getBlockRlp* debug_getHeaderRlp debug_getBadBlocks debug_getModifiedAccounts*
  debug_getAccessibleState debug_accountAt debug_accountRange debug_codeByHash debug_dumpBlock debug_executionWitness*
  debug_intermediateRoots debug_preimage debug_printBlock debug_simulateV1 debug_storageRangeAt personal_ecRecover`);
/** Traces that read or write the backend's files. */
const FILE_TRACES = new NamePatterns(words('debug_traceBlockFromFile debug_traceBlockToFile'));
/** Solana's reads differ from two methods of Bitcoin's wallet only in letter case, which both servers heed. */
const SOLANA_READS: ReadonlySet<string> = new Set(['getBalance', 'getTransaction']);

const ENTRIES = Object.values(RESTRICTED).flatMap(words);
const ALL = new NamePatterns(ENTRIES);
const EXEMPTIONS = new NamePatterns(EXEMPT);
const FAMILIES = new NamePatterns(ENTRIES.filter((entry) => entry.endsWith('*')));

/** CometBFT also serves each method as `GET /method`. */
export const URI_METHODS = new NamePatterns(words(RESTRICTED.cometbft));

/** @param name a method, or a path from `parseTarget` */
export function isRestricted(name: string): boolean {
  return ALL.has(name) && !SOLANA_READS.has(name) && (!EXEMPTIONS.has(name) || FILE_TRACES.has(name));
}

/**
 * True if an entry of `allowed_methods` matches nothing but restricted names, as `anvil_*` does. Whoever writes `eth_*`
 * or `debug_*` means the ordinary methods, so such an entry lifts no restriction.
 */
export function isRestrictedEntry(entry: string): boolean {
  if (!entry.endsWith('*')) return isRestricted(entry.replace(/(?<=.)\/$/, ''));
  const prefix = entry.slice(0, -1).toLowerCase();
  return FAMILIES.has(prefix) && isRestricted(prefix) && !EXEMPT.some((one) => one.toLowerCase().startsWith(prefix));
}
