import { Address, ChainText } from '../values.tsx';

/** Anyone can take any name, so it never replaces the address. */
export function ValidatorName({ address, name }: { address: string; name: string | undefined }) {
  return (
    <span class="named">
      {name && <ChainText value={name} />}
      <Address value={address} />
    </span>
  );
}
