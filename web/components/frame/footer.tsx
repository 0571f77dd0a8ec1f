import { CHAIN } from '../../data/chain.ts';

/** The only links that leave the page. The node's operator has chosen them, and the node has checked their form. */
export function Footer() {
  return (
    <footer>
      {CHAIN.links.map(({ name, url }) => (
        <a key={name + url} href={url} target="_blank" rel="noreferrer">
          {name}
        </a>
      ))}
      <span class="soft">
        <bdi>{CHAIN.name}</bdi> runs on Potoroo
      </span>
    </footer>
  );
}
