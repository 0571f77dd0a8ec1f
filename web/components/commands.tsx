import { renameToken } from '#chain/encoding/token-name.ts';
import { NODE_URL } from '../data/api.ts';
import { acceptsWallets, addressPrefix, token } from '../data/live.ts';
import { openWallet } from '../data/wallet.ts';
import { type CommandTemplate, formatCommand } from '../text/commands.ts';
import type { Intent } from '../wallet/intent.ts';
import { Copy } from './copy.tsx';
import { type Entry, Properties } from './properties.tsx';

export type Action = readonly [name: string, template: CommandTemplate, intent?: Intent];

const PLACEHOLDERS = {
  KEY: "your key's name",
  AMOUNT: 'a number with its unit, such as 100pokt',
  OTHER: "the new validator's address",
  OPTION: 'yes, no or abstain',
  ADDRESS: "your validator's address",
};

/** Commands to copy, and a button for each that a wallet can sign. An action that is `false` is left out. */
export function Commands({ actions }: { actions: readonly (Action | false)[] }) {
  const shown = actions.filter((action) => action !== false);
  if (shown.length === 0) return null;
  const text = shown.flatMap(([, { literals }]) => literals).join();
  const hints = Object.entries(PLACEHOLDERS).filter(([word]) => text.includes(word));
  const signable = shown.filter(([, , intent]) => intent !== undefined && acceptsWallets.value);
  const commands = (
    <>
      <Properties entries={shown.map(toEntry)} />
      <p class="soft">
        This page never asks for a key: run the command in your own terminal.
        {hints.map(([word, meaning]) => ` ${word} is ${renameToken(meaning, token.value)}.`)}
      </p>
    </>
  );
  if (signable.length === 0) return <div class="commands">{commands}</div>;
  return (
    <div class="commands">
      <div class="buttons">
        {signable.map(([name, , intent]) => (
          <button key={name} type="button" class="primary" onClick={() => openWallet(intent)}>
            {name}
          </button>
        ))}
      </div>
      <details>
        <summary>Without a wallet</summary>
        {commands}
      </details>
    </div>
  );
}

function toEntry([name, template]: Action): Entry | false {
  const text = formatCommand(template, NODE_URL, addressPrefix.value);
  if (text === null) return false;
  return [
    name,
    <span key={name} class="command">
      <code>{text}</code>
      <Copy value={text} what={`command: ${name}`} />
    </span>,
  ];
}
