import type { Referendum } from '#api/routes/governance/referenda.ts';
import { messageName } from '../../text/message.ts';
import { unnest } from '../../text/sentence/actions.ts';
import { Deadline } from '../deadline.tsx';
import { NestedMessage } from '../field.tsx';
import { Address, Amount, ChainText } from '../values.tsx';
import { ParameterEffect } from './parameter.tsx';

/** What a referendum would do, one line for each message. Its title is only what its submitter says of it. */
export function Effects({ messages }: Pick<Referendum, 'messages'>) {
  if (messages.length === 0) return <p class="soft">This is a poll. It changes nothing on the chain.</p>;
  return (
    <ul class="effects" aria-label="Changes">
      {messages.map((message, index) => (
        <li key={index}>
          <Effect {...message} />
        </li>
      ))}
    </ul>
  );
}

function Effect({ message_type, message }: Referendum['messages'][number]) {
  const typed = unnest({ message_type, message });
  switch (typed.type) {
    case 'utility.MessageChangeParameter':
      return <ParameterEffect name={typed.fields.parameter_name} value={typed.fields.parameter_value} />;
    case 'utility.MessageDaoTreasury': {
      const { action, amount, denom, to_addr } = typed.fields;
      const sum = <Amount value={amount} denom={denom} />;
      if (action === 'burn') return <>Burn {sum} of the treasury</>;
      return (
        <>
          Pay {sum} from the treasury to <Address value={to_addr} isWhole />
        </>
      );
    }
    case 'utility.MessageUpgrade': {
      const { version, height } = typed.fields;
      if (height === 0) return <>Cancel the pending protocol upgrade</>;
      return (
        <>
          Upgrade to protocol version {version} from block <Deadline height={height} />
        </>
      );
    }
    case 'utility.MessageFeature': {
      const { feature, enabled, height } = typed.fields;
      const name = <ChainText value={feature} />;
      if (height === 0) return <>Cancel the pending switch of the feature {name}</>;
      return (
        <>
          Turn the feature {name} {enabled ? 'on' : 'off'} from block <Deadline height={height} />
        </>
      );
    }
    case 'utility.MessageOwners':
      return (
        <>
          Hand every parameter and the treasury to <Address value={typed.fields.owner} isWhole />
        </>
      );
    default:
      return (
        <>
          {messageName(message_type)}
          <NestedMessage message_type={message_type} message={message} />
        </>
      );
  }
}
