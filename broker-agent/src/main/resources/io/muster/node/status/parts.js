// Pieces that several views use.
import {html} from './lit-html.js';
import {live} from './cluster.js';

export const PAGE_ROWS = 50;
const ACTIVITIES = {DRAIN: 'draining', DRAIN_LEADERS: 'draining leaders', DECOMMISSION: 'decommissioning', REPLACE: 'replacing', REMOVE: 'removing'};

/** Work that the first view does not need waits for this. A background tab is not painted, hence the timeout. */
export const firstPaint = new Promise(resolve => {
  setTimeout(resolve, 500);
  new PerformanceObserver(paints => paints.getEntriesByName('first-contentful-paint').forEach(resolve)).observe({type: 'paint', buffered: true});
});

export const number = n => n < 1000 ? String(n) : String(n).replace(/\B(?=(\d{3})+$)/g, ',');
export const count = (n, noun) => `${number(n)} ${noun}${n === 1 ? '' : 's'}`;
export const words = name => name.toLowerCase().replaceAll('_', ' ');

/** Not toTimeString, which loads the names of the time zones. */
export function clock(ms) {
  const date = new Date(+ms);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(n => String(n).padStart(2, '0')).join(':');
}

export function duration(ms) {
  const s = Math.max(0, Math.round(ms / 1000));
  if (s < 120) return `${s} s`;
  if (s < 7200) return `${Math.round(s / 60)} min`;
  return s < 172_800 ? `${Math.round(s / 3600)} h` : `${Math.round(s / 86_400)} days`;
}

/** By the controller's clock, which also made the time. */
export const age = ms => html`<time title=${new Date(+ms).toISOString()}>${duration(live.report.cluster.nowMs - ms)}</time>`;

/** True if the text is the id of a broker or of another node. */
export const isNode = text => [...live.report?.cluster?.brokers ?? [], ...live.report?.nodes ?? []].some(({id}) => id >= 0 && String(id) === text);

export const brokerLink = id => html`<a href="#/brokers/${id}" aria-label="Broker ${id}">${id}</a>`;
export const partitionLink = p => html`<a class="name" href="#/partitions/${p.resource}/${p.partition}">${p.resource}/${p.partition}</a>`;
export const resourceLink = name => html`<a class="name" href="#/resources/${encodeURIComponent(name)}">${name}</a>`;
export const joined = items => items.map((item, i) => html`${i ? ', ' : ''}${item}`);
export const badge = (tone, text) => html`<span class="badge ${tone}">${text}</span>`;
export const list = items => html`<ul>${items.map(item => html`<li>${item}</li>`)}</ul>`;
export const tags = map => Object.entries(map).map(entry => entry.join('=')).join(', ') || 'none';
export const facts = map => html`<dl>${Object.entries(map).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
export const replicas = p =>
  joined(p.replicas.map(id => html`${brokerLink(id)}${p.ready.includes(id) ? '' : p.eligible?.includes(id) ? ' (not ready, eligible)' : ' (not ready)'}`));

/** @type {(id: string, title: string, size: string, body: unknown, tools?: unknown) => unknown} */
export const card = (id, title, size, body, tools = '') => html`
  <section id=${id} class="card ${size}" aria-labelledby="${id}-title">
    <div class="head"><h2 id="${id}-title">${title}</h2>${tools}</div>
    <div class="body">${body}</div>
  </section>`;

export const table = (headings, rows) => html`
  <table class=${headings.length > 4 ? 'many' : ''}>
    <thead><tr>${headings.map(heading => html`<th scope="col">${heading}</th>`)}</tr></thead>
    <tbody>${rows.map(cells => html`<tr>${cells.map((cell, i) => html`<td data-heading=${headings[i]}>${cell}</td>`)}</tr>`)}</tbody>
  </table>`;

export const answered = ({reply, error}, view) =>
  reply ? view(reply) : html`<p class=${error ? 'error' : 'quiet'}>${error ?? 'Loading…'}</p>`;

/** Its state in a word, with a tone, and who has caused that, why and when. */
export function brokerState(broker) {
  const cluster = live.report.cluster;
  const operation = cluster.operations.find(open => open.id === broker.operation);
  const change = cluster.brokerChanges[broker.id];
  const sinceMs = broker.stateSinceMs;
  if (broker.observed?.departed) return {tone: 'warn', word: 'departed', why: 'It has stopped gracefully and will be forgotten.', sinceMs};
  if (broker.state !== 'UNFENCED') return {tone: 'bad', word: broker.stopped ? 'stopped' : words(broker.state), by: change?.cause.actor, why: broker.reason, sinceMs};
  if (broker.observed?.silent ?? looksDead(broker)) {
    const silentMs = +broker.lastContactMs < 0 ? cluster.controllerSinceMs : cluster.nowMs - broker.lastContactMs;
    return {tone: 'bad', word: 'silent', why: 'It sends no heartbeats.', sinceMs: silentMs};
  }
  if (broker.observed?.up === false) return {tone: 'warn', word: 'unknown', why: 'This controller has no heartbeat from it yet.', sinceMs: cluster.controllerSinceMs};
  if (operation) return {tone: 'warn', word: ACTIVITIES[operation.kind] ?? words(operation.kind), by: operation.actor, why: operation.reason, sinceMs: operation.startedMs};
  if (broker.cordoned) return {tone: 'warn', word: 'cordoned', by: change?.cause.actor, why: change?.cause.sentence, sinceMs: change?.timestampMs ?? sinceMs};
  return {tone: 'good', word: 'up', sinceMs};
}

/** Its session has timed out, so only a hold keeps it from being fenced. */
export function looksDead(broker) {
  const cluster = live.report.cluster;
  const silenceMs = +broker.lastContactMs < 0 ? cluster.nowMs - cluster.controllerSinceMs : +broker.lastContactMs;
  return broker.state === 'UNFENCED' && silenceMs > +cluster.sessionTimeoutMs;
}

export const forecast = reply => html`
  ${reply.leaderChanges ? html`<p>${count(reply.leaderChanges, 'partition')} would get another leader, counting those that balancing then moves.</p>` : ''}
  <p>${count(reply.moveCount, 'replica')} would move${+reply.replacementDelayMs && reply.moveCount ? ` after ${duration(+reply.replacementDelayMs)}` : ''}.</p>
  ${list(reply.problems)}`;

/** The address holds all choices, so every view can be shared. */
export const choices = () => new URLSearchParams(location.hash.split('?')[1]);

export function choose(name, value) {
  const all = choices();
  all.delete('page');
  value ? all.set(name, value) : all.delete(name);
  location.replace(`${location.hash.split('?')[0] || '#/'}?${all}`);
}

export const field = (name, label, type = 'text', initial = '') =>
  html`<label>${label} <input type=${type} .value=${choices().get(name) ?? initial} @change=${e => choose(name, e.target.value.trim())}></label>`;

const pageNumber = () => /^[1-9]\d{0,6}$/.test(choices().get('page')) ? +choices().get('page') : 1;

/** One extra row shows whether there is a next page. */
export const pageRequest = () => ({skip: (pageNumber() - 1) * PAGE_ROWS, limit: PAGE_ROWS + 1});

/** A button at the end of the list is not disabled, or it would lose the focus. */
const turn = (label, by, isPossible) =>
  html`<button aria-disabled=${!isPossible} @click=${() => isPossible && choose('page', pageNumber() + by)}>${label}</button>`;

/**
 * One page of a table. The pager stays while the next one loads.
 * @param {{reply?: any, error?: string}} answer
 * @param {string[]} headings
 * @param {(reply: any) => unknown[][]} rowsOf
 */
export function paged(answer, headings, rowsOf) {
  const rows = answer.reply ? rowsOf(answer.reply) : [];
  return html`
    ${!choices().has('page') && rows.length <= PAGE_ROWS ? '' : html`<p class="fields">
      ${turn('Previous', -1, pageNumber() > 1)} ${field('page', 'Page', 'number', '1')} ${turn('Next', 1, rows.length > PAGE_ROWS)}</p>`}
    ${answered(answer, () => rows.length ? table(headings, rows.slice(0, PAGE_ROWS)) : html`<p class="quiet">Nothing matches.</p>`)}`;
}

/** @param {string} text */
export const isId = text => /^\d{1,9}$/.test(text);

/** The answer to a filter that is no broker id; undefined if it is one, or empty. @param {string | undefined} broker */
export const badBroker = broker => broker && !isId(broker) ? {error: `'${broker}' is no broker id. Enter a whole number, such as 3.`} : undefined;

/** Splits "orders/3" as the tables show it. The number is undefined for "orders". @param {string} text */
export function nameAndNumber(text) {
  const [, name, partition] = /^(.*?)(?:\s*\/\s*(\d{0,9}))?$/s.exec(text) ?? [];
  return {name, partition: partition || undefined};
}
