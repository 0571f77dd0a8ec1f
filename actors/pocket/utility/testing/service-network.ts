import { toHex } from '#chain/encoding/hex.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { MessageReport, MessageService } from '#chain/transactions/messages.ts';
import { buildReport, type Sample } from '#chain/transactions/report-proof.ts';
import { genesisText, SHORT_SESSIONS, stakedEntry, type TestKey, testKey, testKeys } from './fixtures.ts';
import type { Served } from './relays.ts';

/** A network of protocol version 2 with one application, three servicers and a fisherman, all for the service 0001. */

export const STAKE = 15_000_000_000n;
export const DAO_FUNDS = 1_000_000_000n;
export const [APP, FISHERMAN, GOVERNOR, OWNER] = testKeys(2, 3, 4, 5);
export const SERVICERS = testKeys(6, 7, 8);

/** Every claim and report needs a proof, unless `params` says otherwise. */
export function serviceGenesis(params: Record<string, string> = {}, rest: object = {}): string {
  const keys = [APP, FISHERMAN, GOVERNOR, OWNER, ...SERVICERS];
  return genesisText(
    [testKey(1)],
    keys.map((key): [TestKey, bigint] => [key, 10n * STAKE]),
    {
      protocol_version: 2,
      pools: [{ address: toHex(POOL_DAO), amount: String(DAO_FUNDS) }],
      applications: [stakedEntry(APP, STAKE)],
      servicers: SERVICERS.map((key) => stakedEntry(key, STAKE)),
      fishermen: [stakedEntry(FISHERMAN, STAKE)],
      params: {
        ...SHORT_SESSIONS,
        acl_owner: GOVERNOR.hex,
        fisherman_allow_list: FISHERMAN.hex,
        proof_request_probability_ppm: '1000000',
        ...params,
      },
      ...rest,
    },
  );
}

export function serviceOf(id: string, signer: TestKey, fields: Partial<MessageService> = {}): MessageService {
  return {
    type: 'utility.MessageService',
    id,
    name: 'Test',
    computeUnits: 1n,
    methods: [],
    signer: signer.address,
    ...fields,
  };
}

/** The fisherman's report on these relays, of which the first `correct` agreed with the majority. */
export function reportOn({ claimId, records }: Served, correct: number): { message: MessageReport; samples: Sample[] } {
  const samples = records.map((record, i) => ({ record, isCorrect: i < correct, latencyMs: 10 * (i + 1) }));
  return { message: buildReport({ ...claimId, fisherman: FISHERMAN.address }, samples, FISHERMAN.address), samples };
}
