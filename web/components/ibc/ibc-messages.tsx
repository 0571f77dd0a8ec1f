import type { IbcMessageJson } from '#api/routes/transactions/messages.ts';
import { formatNumber } from '../../text/format.ts';
import { Properties } from '../properties.tsx';
import { ChainText } from '../values.tsx';

/** The messages that a relayer's transaction carries, in order. Their proofs and headers are left out. */
export function IbcMessages({ messages }: { messages: readonly IbcMessageJson[] }) {
  return (
    <>
      {messages.map((message, index) => (
        <section key={index}>
          <h2>
            {index + 1}. {message.type_url.replace(/^.*\.Msg/, '')}
          </h2>
          <Properties
            entries={describe(message).map(([name, text]) => [name, <ChainText key={name} value={text} />])}
          />
        </section>
      ))}
    </>
  );
}

function describe({ id, packet, value }: IbcMessageJson): [string, string][] {
  const { amount, path, sender, receiver, memo } = packet?.transfer ?? {};
  const fields = {
    ID: id,
    Packet: packet && `${packet.sequence}, from ${packet.source_channel} to ${packet.destination_channel}`,
    Data: packet?.transfer === null ? 'not a valid transfer' : undefined,
    Amount: amount && formatNumber(BigInt(amount)),
    Path: path,
    Sender: sender,
    Receiver: receiver,
    Memo: memo,
    Size: `${formatNumber(value.length / 2)} bytes`,
  };
  return Object.entries(fields).filter((field): field is [string, string] => Boolean(field[1]));
}
