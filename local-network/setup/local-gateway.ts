import { type DevnetPlan, genesisActor } from '#config/devnet.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { CodedError } from '#runtime/errors.ts';
import type { LocalnetStatus, LocalRelays } from '../files.ts';
import { isFree } from '../ports.ts';
import { MAX_BACKENDS } from './backend-urls.ts';
import { readWrittenConfig } from './written-config.ts';

/** What makes a local network that of `potoroo gateway local`: nothing in it may run out, grow or move. */

const DEFAULT_GATEWAY_PORT = 8_800;
/** At 42 uPOKT a call, this pays for 10,000 calls a second for 75,000 years. */
const APPLICATION_STAKE_UPOKT = 10n ** 18n;
/** A session of ten blocks then lasts 50 s, and stays below the million relays that one claim can hold. */
const EMPTY_BLOCK_MS = 5_000;
const RETENTION_BLOCKS = 1_000;

/** Relays keep their price, because only payments raise the difficulty, which keeps most relays off the disk. */
export function withLastingStakes(plan: DevnetPlan): DevnetPlan {
  const { application, services: chains } = plan.relays!;
  const entries = {
    empty_block_interval_ms: EMPTY_BLOCK_MS,
    applications: [{ ...genesisActor(application, undefined, String(APPLICATION_STAKE_UPOKT)), chains }],
    params: {
      servicers_per_session: String(MAX_BACKENDS),
      message_claim_fee: '0',
      message_proof_fee: '0',
      // Fines for missed proofs would unstake a servicer in the end. The chain allows none if every claim needs a proof.
      proof_missing_penalty: '0',
      proof_request_probability_ppm: '1000000',
    },
  };
  return { ...plan, entries };
}

/** The first configuration of the node. */
export function withLastingConfig(config: NodeConfigInput): NodeConfigInput {
  return {
    ...config,
    log: { level: 'warn' },
    database: { ...config.database, retention: RETENTION_BLOCKS, snapshot_interval_blocks: 0 },
    // The only validator is never behind, however old its latest block is after a restart or the machine's sleep.
    servicer: { ...config.servicer, max_chain_age_ms: Number.MAX_SAFE_INTEGER },
    gateway: { ...config.gateway, port: DEFAULT_GATEWAY_PORT },
  };
}

/** Clients know the gateway's port, so only `--port` or an edit of the configuration changes it. @throws PORT_BUSY */
export async function withFixedPort(
  { relays, nodes }: LocalnetStatus,
  wanted: number | undefined,
): Promise<LocalRelays> {
  const { gateway, servicers } = relays!;
  const port = wanted ?? (readWrittenConfig(nodes[0]!.home).gateway?.port || gateway.port);
  await requireFree(port, 'choose another --port');
  await requireFree(servicers[0]!.port, 'use another --dir, because the servicers are staked with this port');
  return { ...relays!, gateway: { ...gateway, port } };
}

async function requireFree(port: number, alternative: string): Promise<void> {
  if (await isFree(port)) return;
  const message = `Cannot listen on port ${port}. Stop the program that uses it, or ${alternative}.`;
  throw new CodedError('PORT_BUSY', message, { port });
}
