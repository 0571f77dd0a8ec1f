import * as z from 'zod';

/** An amount per unit of gas, and its denomination as the Cosmos SDK defines it. */
export const GAS_PRICE = /^(\d{1,30})(?:\.(\d{1,18}))?([a-zA-Z][a-zA-Z0-9/:._-]{2,127})$/;
export const ADDRESS_PREFIX = /^[a-z][a-z0-9]{0,39}$/;
/** Names appear in metric labels and on the command line. */
export const CHAIN_NAME = /^[a-zA-Z0-9][a-zA-Z0-9._-]{0,63}$/;

/** Both kinds of chain number their IDs like this. IDs become part of keys and of search queries. */
export const ID_FORMATS = {
  client: /^07-tendermint-\d{1,20}$/,
  connection: /^connection-\d{1,20}$/,
  channel: /^channel-\d{1,20}$/,
} as const;

const MAX_FALLBACK_URLS = 8;

const httpUrl = z.url({ protocol: /^https?$/ });
const cosmosUrl = httpUrl.refine(
  (url) => !/^[^/]*\/\/[^/]*@|[?#]/.test(url),
  'must have no user name, password or query: use login_file or headers_file',
);
const gasPrice = z.string().regex(GAS_PRICE, 'must be an amount and a denomination, such as 0.025uatom');
const clientId = z.string().regex(ID_FORMATS.client, 'must be an ID like 07-tendermint-0');

const credentialFields = {
  login_file: z
    .string()
    .optional()
    .describe('File with user:password for basic authentication, for this URL only. Let no other user read it'),
  headers_file: z
    .string()
    .optional()
    .describe('File with a "Name: value" on each line, for this URL only. A line that begins with # is a comment'),
};
const endpointSchema = z.strictObject({
  url: cosmosUrl.describe('A fallback that has credentials of its own'),
  ...credentialFields,
});

const endpointFields = <Fallback extends z.ZodType>(url: z.ZodURL, fallback: Fallback) => ({
  url: url.describe(
    "A Potoroo node's HTTP API, or a Cosmos node's CometBFT RPC. It may have a path. Only a Potoroo node's may have a login or a query",
  ),
  fallback_urls: z
    .array(fallback)
    .max(MAX_FALLBACK_URLS)
    .default([])
    .describe(`Up to ${MAX_FALLBACK_URLS} other nodes of the same chain`),
  min_balance: z
    .union([z.int().min(0), z.string().regex(/^\d{1,40}$/)])
    .optional()
    .describe(
      "A lower balance raises the alert. In the fee token's smallest unit. The default is the fees of ten full transactions",
    ),
  key_file: z.string().min(1).describe('Key of the account that pays the fees. Relative to ibc.json'),
  password_file: z.string().default('').describe('File with the password of the key. Empty if the key is unencrypted'),
});

const potorooChainSchema = z.strictObject({
  type: z.literal('potoroo').describe('The kind of chain'),
  ...endpointFields(httpUrl, httpUrl),
});

const cosmosChainSchema = z.strictObject({
  type: z.literal('cosmos').describe('The kind of chain'),
  ...endpointFields(cosmosUrl, z.union([cosmosUrl, endpointSchema])),
  ...credentialFields,
  address_prefix: z
    .string()
    .regex(ADDRESS_PREFIX, 'must be lower-case letters and digits, such as cosmos')
    .default('cosmos')
    .describe('Bech32 prefix of account addresses'),
  gas_price: gasPrice.describe('Fee per unit of gas, such as 0.025uatom'),
  max_gas_price: gasPrice.optional().describe('The price follows the chain up to this. The default is gas_price'),
  gas_multiplier: z.number().min(1).max(10).default(1.5).describe('Gas limit as a multiple of the simulated gas'),
  max_gas: z.int().min(100_000).default(10_000_000).describe('Most gas that one transaction may pay for'),
  max_tx_bytes: z.int().min(16_384).max(4_194_304).default(262_144).describe('Largest transaction to send'),
});

const linkEndSchema = z.strictObject({
  chain: z.string().describe('Name of the chain at this end'),
  client: clientId.optional().describe('ID of its client of the other chain'),
  connection: z
    .string()
    .regex(ID_FORMATS.connection, 'must be an ID like connection-0')
    .optional()
    .describe('ID of the connection on this chain'),
  channel: z
    .string()
    .regex(ID_FORMATS.channel, 'must be an ID like channel-0')
    .optional()
    .describe('ID of the channel on this chain'),
  pending_tx: z
    .string()
    .regex(/^[0-9a-fA-F]{64}$/, 'must be the hash of a transaction')
    .optional()
    .describe('The transaction that creates the next ID, while `potoroo ibc link` waits for it'),
});

/** Each link has four loops that poll its chains. */
const MAX_LINKS = 100;

export const substitutesSchema = z
  .array(
    z.strictObject({
      chain: z.string().describe('Name of the chain that has the client'),
      client: clientId.describe('ID of the client'),
      follows: z.string().describe('Name of the chain that the client follows'),
    }),
  )
  .max(MAX_LINKS)
  .default([])
  .describe('Further clients to keep alive. `potoroo ibc create-client` writes them');

export const ibcRelayerConfigSchema = z.strictObject({
  chains: z
    .record(z.string().regex(CHAIN_NAME), z.discriminatedUnion('type', [potorooChainSchema, cosmosChainSchema]))
    .describe('The chains, by a name of up to 64 letters, digits, dots, hyphens and underscores'),
  links: z
    .array(z.strictObject({ a: linkEndSchema, b: linkEndSchema }))
    .max(MAX_LINKS)
    .default([])
    .describe(`Up to ${MAX_LINKS} channels to relay. \`potoroo ibc link\` writes them`),
  substitutes: substitutesSchema,
  max_packet_bytes: z
    .int()
    .min(1)
    .optional()
    .describe('A packet with more data is not delivered, only refunded after its timeout'),
  poll_interval_ms: z
    .int()
    .min(50)
    .max(600_000)
    .default(1_000)
    .describe('Pause after a round that found no work. Raise it for a public node with a rate limit'),
});

export type IbcRelayerConfig = z.infer<typeof ibcRelayerConfigSchema>;
export type ChainConfig = IbcRelayerConfig['chains'][string];
export type CosmosChainConfig = z.infer<typeof cosmosChainSchema>;
export type PotorooChainConfig = z.infer<typeof potorooChainSchema>;
export type EndpointConfig = z.infer<typeof endpointSchema>;
export type Substitute = IbcRelayerConfig['substitutes'][number];
/** A link lacks IDs until its handshake is complete. */
export type Link = IbcRelayerConfig['links'][number];
export type LinkEnd = Link['a'];
export type CompleteLink = Record<keyof Link, Record<Exclude<keyof LinkEnd, 'pending_tx'>, string>>;

/** The chain's `url` first, and then its fallbacks. Each has only its own credentials. */
export function endpointsOf(chain: ChainConfig): EndpointConfig[] {
  return [chain, ...chain.fallback_urls].map((one) => {
    const { url, login_file, headers_file }: EndpointConfig = typeof one === 'string' ? { url: one } : one;
    return { url, login_file, headers_file };
  });
}

export function hasAllIds(link: Link): link is CompleteLink {
  return [link.a, link.b].every(({ client, connection, channel }) => client && connection && channel);
}
