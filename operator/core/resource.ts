import * as z from 'zod';

/** The PotorooNetwork resource. The API server has validated it and filled in the defaults of manifests/crd.yaml. */

export const GROUP = 'potoroo.dev';
export const VERSION = 'v1alpha1';
export const KIND = 'PotorooNetwork';
export const PLURAL = 'potoroonetworks';

const height = z.int().transform(BigInt);
const strings = z.record(z.string(), z.string());

const specSchema = z.object({
  validators: z.int(),
  image: z.string(),
  stake: z.string(),
  suspend: z.boolean(),
  genesis: z.object({
    chainId: z.string().optional(),
    owner: z.string().optional(),
    blockIntervalMs: z.int(),
    emptyBlockIntervalMs: z.int(),
    treasuryBalance: z.string(),
    accounts: z.array(z.object({ address: z.string(), amount: z.string() })).optional(),
    params: z.record(z.string(), z.union([z.int(), z.string()])).optional(),
  }),
  storage: z.object({ size: z.string(), className: z.string().optional(), accessMode: z.string() }),
  env: strings.optional(),
  podAnnotations: strings.optional(),
  podLabels: strings.optional(),
  priorityClassName: z.string().optional(),
  imagePullPolicy: z.string(),
  imagePullSecrets: z.array(z.object({ name: z.string() })).optional(),
  resources: z.looseObject({ limits: z.record(z.string(), z.union([z.number(), z.string()])).optional() }),
  nodeSelector: strings.optional(),
  tolerations: z.array(z.unknown()).optional(),
});

/** A validator that the operator runs. */
const memberSchema = z.object({
  /** Names its objects. An ID is never used again, and neither is its key. */
  id: z.int(),
  /** Set once its key exists. From then on the key is never generated again. */
  address: z.string().optional(),
  /** Set once its volume exists. Another volume would lack the signer's safety record. */
  volumeUid: z.string().optional(),
  /** Its last double-signing that was known while it was active. A later one needs an administrator. */
  punishedHeight: height.optional(),
});

/** Determines every byte of a transaction, so all operator processes sign the same one and it commits at most once. */
const transactionSchema = z.object({
  type: z.enum(['stake', 'unstake', 'pause', 'unpause']),
  id: z.int(),
  /** Only for `stake`. The amount is in uPOKT. */
  stake: z.object({ publicKey: z.string(), amount: z.string(), hasKeyProof: z.boolean().optional() }).optional(),
  validUntilHeight: height,
});

/** The operator's only memory. It is the part of the status that the next pass reads back. */
const journalSchema = z.object({
  members: z.array(memberSchema).default([]),
  nextId: z.int().default(1),
  /** Set once the genesis file exists. From then on it is never generated again. */
  genesisHash: z.string().optional(),
  /** The highest block seen. A node that is behind it would show a state that has already been acted on. */
  height: height.prefault(0),
  /** The desired revision when the chain was last seen running. */
  runningRevision: z.string().optional(),
  /** Stays until it is committed or has expired. No other transaction is planned meanwhile. */
  transaction: transactionSchema.optional(),
  /** Stays until that pod is being deleted. */
  restart: z.object({ id: z.int(), podUid: z.string() }).optional(),
  /** Consecutive transactions that failed or expired. */
  failure: z.object({ count: z.int(), message: z.string(), retryHeight: height }).optional(),
});

const conditionSchema = z.object({
  type: z.string(),
  status: z.enum(['True', 'False']),
  reason: z.string(),
  message: z.string(),
  observedGeneration: z.int(),
  lastTransitionTime: z.string(),
});

export const networkSchema = z.object({
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    resourceVersion: z.string(),
    generation: z.int(),
    creationTimestamp: z.string(),
    deletionTimestamp: z.string().optional(),
  }),
  spec: specSchema,
  status: z
    .looseObject({ journal: journalSchema.prefault({}), conditions: z.array(conditionSchema).default([]) })
    .prefault({}),
});

export type Network = z.output<typeof networkSchema>;
export type Member = z.output<typeof memberSchema>;
export type PlannedTransaction = z.output<typeof transactionSchema>;
export type Journal = z.output<typeof journalSchema>;
export type Condition = z.output<typeof conditionSchema>;
