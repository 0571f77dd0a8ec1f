import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { listTreeBroadcasts } from '#api/routes/diagnostics.ts';
import { useQuery } from '../../data/api.ts';
import { hasDiagnostics } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { type Link, TABS, type Tab } from '../../data/tabs.ts';
import { isUsed, usedFeatures } from '../../data/usage.ts';

interface Props {
  /** The link of the view that is shown. */
  readonly current: Link | undefined;
}

/** The links of a tab that have something to show. The current one always has. */
function linksOf({ links }: Tab, current: Link | undefined, hasTree = false): Link[] {
  return links.filter((link) => {
    const { needs } = link;
    if (needs === undefined || link === current) return true;
    if (needs === 'tree') return hasTree;
    return needs === 'diagnostics' ? hasDiagnostics.value === true : isUsed(needs);
  });
}

export function Navigation({ current }: Props) {
  return (
    <nav class="tabs" aria-label="Main" aria-busy={usedFeatures.value === null}>
      {TABS.filter(({ place }) => place !== 'menu').map((tab) => (
        <TabLink key={tab.name} tab={tab} current={current} />
      ))}
      <Menu current={current} />
    </nav>
  );
}

function TabLink({ tab, current, hasTree }: Props & { tab: Tab; hasTree?: boolean }) {
  const links = linksOf(tab, current, hasTree);
  const [first] = links;
  if (first === undefined) return null;
  return (
    <a
      href={toHref(first.view, first.id)}
      data-place={tab.place}
      aria-current={links.some((link) => link === current) ? 'page' : undefined}
    >
      {tab.name}
    </a>
  );
}

function Menu({ current }: Props) {
  const menu = useRef<HTMLDetailsElement>(null);
  const [isOpen, setIsOpen] = useState(false);
  const tree = useQuery(listTreeBroadcasts, isOpen && hasDiagnostics.value ? {} : null).value;
  const hasTree = tree !== undefined && (tree.mode === 'always' || tree.broadcasts.length > 0);
  useEffect(() => {
    const details = menu.current!;
    const summary = details.querySelector('summary')!;
    const onClick = ({ target }: MouseEvent): void => {
      if (target !== summary) details.open = false;
    };
    const onKey = ({ key }: KeyboardEvent): void => {
      if (key !== 'Escape' || !details.open) return;
      details.open = false;
      summary.focus();
    };
    addEventListener('click', onClick);
    addEventListener('keydown', onKey);
    return () => {
      removeEventListener('click', onClick);
      removeEventListener('keydown', onKey);
    };
  }, []);
  return (
    <details ref={menu} class="menu" onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}>
      <summary>More</summary>
      <div>
        {TABS.filter(({ place }) => place !== 'bar').map((tab) => (
          <TabLink key={tab.name} tab={tab} current={current} hasTree={hasTree} />
        ))}
      </div>
    </details>
  );
}

/** The views of the current tab, if it has several. */
export function Sections({ current }: Props) {
  const nav = useRef<HTMLElement>(null);
  const tab = TABS.find(({ links }) => links.some((link) => link === current));
  const links = tab === undefined ? [] : linksOf(tab, current);
  // On a phone the links scroll sideways, and the current one may be out of sight.
  useLayoutEffect(() => {
    const link = nav.current?.querySelector('[aria-current]')?.getBoundingClientRect();
    if (link !== undefined) nav.current!.scrollBy((link.left + link.right - innerWidth) / 2, 0);
  }, [current, links.length]);
  if (links.length < 2) return null;
  return (
    <nav ref={nav} class="sections" aria-label={tab!.name}>
      {links.map((link) => (
        <a key={link.name} href={toHref(link.view, link.id)} aria-current={link === current ? 'page' : undefined}>
          {link.name}
        </a>
      ))}
    </nav>
  );
}
