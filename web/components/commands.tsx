import { NODE_URL } from '../data/api.ts';
import { addressPrefix } from '../data/live.ts';
import { type CommandTemplate, formatCommand } from '../text/commands.ts';
import { Copy } from './copy.tsx';
import { type Entry, Properties } from './properties.tsx';

export type Action = readonly [name: string, template: CommandTemplate];

const PLACEHOLDERS = {
  KEY: "your key's name",
  AMOUNT: 'a number with its unit, such as 100pokt',
  OPTION: 'yes, no or abstain',
  ADDRESS: "your validator's address",
};

/** Commands to copy. An action that is `false` is left out. */
export function Commands({ actions }: { actions: readonly (Action | false)[] }) {
  const shown = actions.filter((action) => action !== false);
  if (shown.length === 0) return null;
  const text = shown.flatMap(([, { literals }]) => literals).join();
  const hints = Object.entries(PLACEHOLDERS).filter(([word]) => text.includes(word));
  return (
    <div class="commands">
      <Properties entries={shown.map(toEntry)} />
      <p class="soft">
        This page never asks for a key: run the command in your own terminal.
        {hints.map(([word, meaning]) => ` ${word} is ${meaning}.`)}
      </p>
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
