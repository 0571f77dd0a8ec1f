import { useEffect } from 'preact/hooks';
import { CHAIN } from '../../data/chain.ts';
import { networkId } from '../../data/live.ts';

interface TitleProps {
  /** The view's heading. It is also the document title in tabs and history. */
  readonly children: string;
  /** Hides the heading visually, for views that need none. */
  readonly isHidden?: boolean;
}

export function Title({ children: text, isHidden = false }: TitleProps) {
  const title = [text, CHAIN.name, networkId.value].filter(Boolean).join(' · ');
  useEffect(() => {
    document.title = title;
  }, [title]);
  return <h1 class={isHidden ? 'hidden' : undefined}>{text}</h1>;
}
