import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { BUILT } from '#runtime/built.ts';
import { printable } from '#runtime/logging/printable.ts';
import { type Card, COLORS, formatValue, type Page } from './content.ts';

/** One file that needs no network. Only the plots need JavaScript. */
export function renderPage({ title, sentence, notes, tiles, sections }: Page): string {
  const script = readFileSync(new URL('page/report.js', BUILT), 'utf8');
  const style = readFileSync(new URL('page/report.css', BUILT), 'utf8');
  const allow = (source: string): string => `'sha256-${createHash('sha256').update(source).digest('base64')}'`;
  const policy = `default-src 'none'; script-src ${allow(script)}; style-src ${allow(style)}; base-uri 'none'; form-action 'none'`;
  const shown = Object.entries(sections).filter(([, cards]) => cards.some(hasData));
  return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">${tag('title', title)}<style>${style}</style></head>
<body><main><header>${tag('p', title)}${tag('h1', sentence)}</header>
<dl>${each(tiles, ([name, value, note]) => `<div>${tag('dt', name)}${tag('dd', value)}${tag('dd', note)}</div>`)}</dl>
<ul>${each(notes, (note) => tag('li', note))}</ul>
${each(shown, ([heading, cards]) => `<section>${tag('h2', heading)}<div class="grid">${each(cards.filter(hasData), renderCard)}</div></section>\n`)}
</main><script>${script}</script></body></html>\n`;
}

function hasData(card: Card): boolean {
  return ('plot' in card ? card.plot.lines : 'bars' in card ? card.bars : card.table.slice(1)).length > 0;
}

function renderCard(card: Card): string {
  return `<article>${tag('h3', card.title)}${renderBody(card)}${card.note ? tag('small', card.note) : ''}</article>`;
}

function renderBody(card: Card): string {
  const label = `aria-label="${escapeText(card.title)}"`;
  if ('plot' in card) return `<div role="img" ${label} data-plot="${escapeText(JSON.stringify(card.plot))}"></div>`;
  if ('bars' in card) {
    const largest = Math.max(Number.MIN_VALUE, ...card.bars.map(([, value]) => value));
    const bars = each(card.bars, ([name, value, color]) => {
      const bar = `<rect fill="var(--color-${color % COLORS})" width="${((100 * value) / largest).toFixed(1)}%" height="12" rx="3"/>`;
      return `${tag('span', name)}<svg aria-hidden="true">${bar}</svg>${tag('b', formatValue(value, '%'))}`;
    });
    return `<div class="bars">${bars}</div>`;
  }
  const [head = [], ...body] = card.table;
  const rows = each(body, (cells) => `<tr>${each(cells, (cell, at) => tag(at === 0 ? 'th' : 'td', cell))}</tr>`);
  const table = `<table><thead><tr>${each(head, (cell) => tag('th', cell))}</tr></thead><tbody>${rows}</tbody></table>`;
  return `<div class="scroll${card.isText ? ' text' : ''}" role="group" tabindex="0" ${label}>${table}</div>`;
}

function each<T>(items: readonly T[], render: (item: T, at: number) => string): string {
  return items.map(render).join('');
}

function tag(name: string, text: string): string {
  return `<${name}>${escapeText(text)}</${name}>`;
}

/** For an element or a quoted attribute. No text is ever put into a script. */
function escapeText(text: string): string {
  return printable(text).replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}
