import * as z from 'zod';

/** The schemas of the IBC messages in transactions. */

const packet = z.strictObject({
  sequence: z.string(),
  source_channel: z.string(),
  destination_channel: z.string(),
  transfer: z
    .strictObject({ amount: z.string(), path: z.string(), sender: z.string(), receiver: z.string(), memo: z.string() })
    .nullable()
    .describe('The ICS-20 data, or null if it is invalid.'),
});

const innerMessage = z.strictObject({
  type_url: z.string().describe("ibc-go's type URL."),
  value: z.string().describe('The protobuf bytes, in hex.'),
  id: z.string().optional().describe('The existing client, connection or channel that it names.'),
  packet: packet.optional(),
});

export const ibcMessages = [
  z.strictObject({ messages: z.array(innerMessage), signer: z.string() }),
  z.strictObject({
    from_addr: z.string(),
    channel: z.string(),
    amount: z.string(),
    denom: z.string().describe('upokt, or the name of an IBC voucher.'),
    receiver: z.string().describe('An address on the other chain.'),
    timeout_ns: z.string().describe('Nanoseconds since 1970.'),
    memo: z.string(),
  }),
  z.strictObject({
    from_addr: z.string(),
    to_addr: z.string(),
    voucher: z
      .strictObject({ denom: z.string(), amount: z.string() })
      .describe('The message has no `amount` of its own, so that it cannot be mistaken for a payment in uPOKT.'),
  }),
  z.strictObject({
    channel: z.string(),
    denom: z.string(),
    max_inflow: z.string().nullable().describe('Null for no limit.'),
    max_outflow: z.string().nullable().describe('Null for no limit.'),
    window_ms: z.int().describe('0 removes the rate limit.'),
    signer: z.string(),
  }),
] as const;
