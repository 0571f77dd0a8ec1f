import { useEffect } from 'preact/hooks';

interface TitleProps {
  /** The view's heading. It is also the document title in tabs and history. */
  readonly children: string;
  /** Hides the heading visually, for views that need none. */
  readonly isHidden?: boolean;
}

export function Title({ children: text, isHidden = false }: TitleProps) {
  useEffect(() => {
    document.title = `${text} · Potoroo`;
  }, [text]);
  return <h1 class={isHidden ? 'hidden' : undefined}>{text}</h1>;
}
