// @ts-check
// Renders a runbook from the node's jar. It needs no controller.
import {html} from './lit-html.js';
import {redraw} from './cluster.js';
import {card, list, table} from './parts.js';

/** @type {Map<string, unknown>} */
const rendered = new Map();

/**
 * Builds templates from the tokens, so no text is ever parsed as HTML.
 * @param {import('./marked.esm.js').Tokens.Generic} token
 * @returns {unknown}
 */
function view(token) {
  const content = token.tokens?.map(view) ?? token.text;
  switch (token.type) {
    case 'heading': return html`<h3 class=${token.depth === 1 ? 'big' : ''}>${content}</h3>`;
    case 'paragraph': return html`<p>${content}</p>`;
    case 'list': return token.ordered ? html`<ol>${token.items.map(item => html`<li>${view(item)}</li>`)}</ol>` : list(token.items.map(view));
    case 'table': return table(token.header.map(cell => cell.text), token.rows.map(row => row.map(view)));
    case 'code': return html`<pre><code>${content}</code></pre>`;
    case 'codespan': return html`<code>${content}</code>`;
    case 'strong': return html`<b>${content}</b>`;
    case 'em': return html`<i>${content}</i>`;
    case 'link': { // a node has the runbooks, but not the rest of the manual
      const [, runbook] = /^(\w+)\.md/.exec(token.href) ?? [];
      return runbook ? html`<a href="#/runbooks/${runbook}">${content}</a>` : html`${content} <span class="quiet">(${token.href.replace(/^\.\./, 'docs')})</span>`;
    }
    default: return content;
  }
}

/** @param {string} name */
async function load(name) {
  try {
    const [{lexer}, response] = await Promise.all([import('./marked.esm.js'), fetch(`status/${encodeURIComponent(name)}.md`)]);
    rendered.set(name, response.ok ? lexer(await response.text()).map(view) : html`<p class="error">There is no such runbook.</p>`);
  } catch {
    rendered.set(name, html`<p class="error">The node did not respond. Reload the page to retry.</p>`);
  }
  redraw();
}

/** @param {string} name */
export function runbookPage(name) {
  if (!rendered.has(name)) {
    rendered.set(name, html`<p class="quiet">Loading…</p>`);
    load(name);
  }
  return card('runbook', 'Runbook', 'full', rendered.get(name));
}
