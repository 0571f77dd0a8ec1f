import { useEffect, useRef } from 'preact/hooks';
import { resolveSearch } from '../../data/search.ts';

/** The search field. The / key focuses it. */
export function Search() {
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const listen = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof HTMLInputElement;
      if (event.key !== '/' || isTyping || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      field.current?.focus();
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, []);
  return (
    <search class="search">
      <form
        onSubmit={(event) => {
          event.preventDefault();
          const target = resolveSearch(field.current!.value);
          if (target === null) return;
          location.hash = target;
          field.current!.value = '';
          field.current!.blur();
        }}
      >
        <input
          ref={field}
          type="search"
          aria-label="Search for a height, a hash, an address or a validator's name"
          placeholder="Height, hash, address or name"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
        />
      </form>
    </search>
  );
}
