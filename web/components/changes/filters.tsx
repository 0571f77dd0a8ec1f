import { useLayoutEffect, useRef } from 'preact/hooks';
import { CHANGE_REASONS } from '#api/routes/holders/balance-changes.ts';
import { currentRoute, replaceRoute } from '../../data/location.ts';
import { parseRoute, toHref } from '../../data/route.ts';
import { MESSAGE_TYPES, messageName, reasonName } from '../../text/message.ts';

const sortedChoices = (values: readonly string[], nameOf: (value: string) => string): Record<string, string> =>
  Object.fromEntries(values.map((value) => [value, nameOf(value)] as const).sort((a, b) => a[1].localeCompare(b[1])));

const SELECTS = [
  ['reason', 'Reason', { '': 'Any', ...sortedChoices(CHANGE_REASONS, reasonName) }],
  ['type', 'Transaction type', { '': 'Any', ...sortedChoices(MESSAGE_TYPES, messageName) }],
  ['direction', 'Direction', { '': 'In and out', in: 'In', out: 'Out' }],
  ['sort', 'Order', { '': 'Newest first', asc: 'Oldest first' }],
] as const;

const DAYS = [
  ['from', 'First day (UTC)'],
  ['to', 'Last day (UTC)'],
] as const;

const TEXTS = [
  ['counterparty', 'Counterparty', 'Address'],
  ['memo', 'Memo', 'Exact text'],
] as const;

/** The filters of a list of balance changes. They are kept in the URL. */
export function Filters() {
  const { view, id, params } = currentRoute.value;
  const onChange = (event: Event): void => {
    const { name, value } = event.currentTarget as HTMLInputElement;
    const shown = parseRoute(location.hash);
    // A field also loses the focus when its view is left.
    if (shown.view !== view || shown.id !== id) return;
    replaceRoute(toHref(view, id, { ...shown.params, [name]: value, changes: undefined }));
  };
  return (
    <div class="filters">
      {TEXTS.map(([name, label, placeholder]) => (
        <TextFilter
          key={name}
          name={name}
          label={label}
          placeholder={placeholder}
          applied={params[name] ?? ''}
          onChange={onChange}
        />
      ))}
      {SELECTS.map(([name, label, choices]) => (
        <label key={name}>
          <span>{label}</span>
          <select name={name} value={params[name] ?? ''} onChange={onChange}>
            {Object.entries(choices).map(([value, text]) => (
              <option key={value} value={value}>
                {text}
              </option>
            ))}
          </select>
        </label>
      ))}
      {DAYS.map(([name, label]) => (
        <label key={name}>
          <span>{label}</span>
          <input type="date" name={name} max="9999-12-31" value={params[name] ?? ''} onChange={onChange} />
        </label>
      ))}
    </div>
  );
}

interface TextFilterProps {
  readonly name: string;
  readonly label: string;
  readonly placeholder: string;
  /** The value in the URL. */
  readonly applied: string;
  readonly onChange: (event: Event) => void;
}

/** It applies on Enter or when it loses the focus. Until then, a change of another filter leaves its text alone. */
function TextFilter({ label, applied, ...field }: TextFilterProps) {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => {
    input.current!.value = applied;
  }, [applied]);
  return (
    <label>
      <span>{label}</span>
      <input
        ref={input}
        type="text"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        enterKeyHint="search"
        {...field}
      />
    </label>
  );
}
