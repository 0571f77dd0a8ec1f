import { useEffect, useRef, useState } from 'preact/hooks';
import { resolveSearch } from '../../data/route.ts';

/** The search field. The / key focuses it. */
export function Search() {
  const field = useRef<HTMLInputElement>(null);
  const [isUnknown, setUnknown] = useState(false);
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
          setUnknown(target === null);
          if (target === null) return;
          location.hash = target;
          field.current!.value = '';
          field.current!.blur();
        }}
      >
        <input
          ref={field}
          type="search"
          aria-label="Search for a height, a hash or an address"
          placeholder="Height, hash or address"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          aria-invalid={isUnknown}
          aria-describedby={isUnknown ? 'search-hint' : undefined}
          onInput={() => setUnknown(false)}
        />
        {isUnknown && (
          <p id="search-hint" role="alert">
            Enter a height (812), an address (Bech32, or 40 hex digits), a hash (64 hex digits) or a parameter name.
          </p>
        )}
      </form>
    </search>
  );
}
