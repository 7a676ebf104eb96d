// @ts-check
// The table of changes. The changes of one operation fold into one row, and so does a long run of one kind.
import {html} from './lit-html.js';
import {live, redraw} from './cluster.js';
import {age, clock, list, table, words} from './parts.js';

/** @typedef {Record<string, any>} Change A HistoryChange of admin.proto. */

const RUN_MAX = 8;

/** By group and not by position, because new rows arrive at the top. */
const expanded = new Set();

/** @type {(key: string, isOpen: boolean) => void} */
function expand(key, isOpen) {
  isOpen ? expanded.add(key) : expanded.delete(key);
  redraw();
}

/** @param {Change} change */
const description = change => html`${change.cause.sentence} <div class="quiet">${change.effects.join(', ')}</div>`;

/** @param {Change[]} group oldest first */
function row(group) {
  const last = group[group.length - 1];
  const request = last.operation ? group[0] : last;
  const key = last.operation ?? `from ${group[0].offset}`;
  return [
    last.timestampMs ? html`<span class="line">${clock(last.timestampMs)} <span class="quiet">${age(last.timestampMs)} ago</span></span>` : '',
    html`${description(request)} ${group.length === 1 ? '' : html`
      <details .open=${expanded.has(key)} @toggle=${event => expand(key, event.target.open)}>
        <summary>${group.length} events${last.operation ? ` of operation ${last.operation}; latest: ${last.cause.sentence}` : ' of this kind'}</summary>
        ${expanded.has(key) ? list(group.map(change => html`${clock(change.timestampMs)} ${description(change)}`)) : ''}</details>`}`,
    request.cause.actor, words(last.operation ? 'OPERATION' : last.cause.kind), last.offset ?? ''];
}

/**
 * An election is not a log entry; it shows in the epochs. The winner and the time are known only for the last one.
 * @param {string} epoch
 */
function election(epoch) {
  const {quorum, controllerSinceMs} = live.report.cluster;
  const isLast = epoch === quorum.leaderEpoch;
  const sentence = html`<b>${isLast ? `Node ${quorum.leaderId} became the controller` : 'A controller was elected'}</b> (epoch ${epoch})`;
  return {timestampMs: isLast && controllerSinceMs, cause: {sentence, actor: 'voters', kind: 'election'}, effects: []};
}

/**
 * @param {Change[]} all oldest first
 * @returns {Change[][]} ordered by their last change
 */
function groups(all) {
  const byKey = new Map();
  let run = 0;
  all.forEach((change, i) => {
    if (change.cause.kind !== all[i - 1]?.cause.kind) run++;
    const key = change.operation ? `operation ${change.operation}` : run;
    const group = byKey.get(key) ?? [];
    byKey.delete(key);
    byKey.set(key, [...group, change]);
  });
  return [...byKey.values()].flatMap(group => group[0].operation || group.length > RUN_MAX ? [group] : group.map(change => [change]));
}

/** @param {Change[]} all oldest first */
export function changes(all, rowsMax = Infinity) {
  const withElections = all.flatMap((change, i) => {
    const nextEpoch = all[i + 1]?.controllerEpoch ?? live.report.cluster.quorum.leaderEpoch;
    return +nextEpoch > +change.controllerEpoch ? [change, election(nextEpoch)] : [change];
  });
  return all.length === 0 ? html`<p class="quiet">No change matches.</p>`
    : table(['Time', 'Event', 'By', 'Kind', 'Offset'], groups(withElections).reverse().slice(0, rowsMax).map(row));
}
