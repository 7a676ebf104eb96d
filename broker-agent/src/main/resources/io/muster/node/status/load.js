// How even the work is spread: a bar for each of a few brokers, a tile for each of many.
import {html} from './lit-html.js';
import {badge, brokerLink, brokerState, card, choices, choose, number, table} from './parts.js';

const BARS_MAX = 6;
const sum = numbers => numbers.reduce((a, b) => a + b, 0);
const percent = (has, share) => share ? `${Math.round(100 * has / share)} %` : '–';

/** A share is in proportion to capacity, among the brokers that take work. */
function perCapacity(capacities, counts) {
  let held = 0, total = 0;
  for (let i = 0; i < capacities.length; i++) {
    total += capacities[i];
    held += capacities[i] && counts[i];
  }
  return held / (total || 1);
}

const isEven = (has, share) => Math.abs(has - share) <= Math.max(1, share / 10);

function isUneven(capacities, counts) {
  const unit = perCapacity(capacities, counts);
  for (let i = 0; i < capacities.length; i++) {
    const share = capacities[i] * unit;
    if (capacities[i] && (counts[i] > 1 || share > 1) && !isEven(counts[i], share)) return true;
  }
  return false;
}

/** The capacities without the brokers that are above their share only by what balancing never moves. */
function withoutFixed(capacities, counts, fixed) {
  const unit = perCapacity(capacities, counts);
  const rest = capacities.map((capacity, i) => Math.min(counts[i], fixed[i]) > capacity * unit ? 0 : capacity);
  return sum(rest) < sum(capacities) ? withoutFixed(rest, counts, fixed) : capacities;
}

function shares(brokers, capacities, counts) {
  const unit = perCapacity(capacities, counts);
  return brokers.map((broker, i) => {
    const has = counts[i], share = capacities[i] * unit;
    return {broker, has, share, level: !capacities[i] ? 'out' : isEven(has, share) ? 'even' : has > share ? 'over' : 'under'};
  });
}

export function load({brokers, resources, weights, fixedReplicas = {}}) {
  const suffix = Object.keys(weights).length ? ' by weight' : '';
  const weighted = key => brokers.map(broker => Math.round((weights[broker.id] ?? broker)[key] * 10) / 10);
  const capacities = brokers.map(broker => brokerState(broker).tone === 'good' ? broker.capacity : 0);
  const views = [
    {key: '', name: `Leaders${suffix}`, counts: weighted('leaders')},
    {key: 'replicas', name: `Replicas${suffix}`, counts: weighted('replicas')},
    ...resources.map(resource => ({key: `of:${resource.name}`, name: `Replicas of ${resource.name}`, counts: resource.replicas}))];
  const view = views.find(({key}) => key === choices().get('load')) ?? views[0];
  const rows = shares(brokers, capacities, view.counts);
  const fixed = brokers.map(broker => fixedReplicas[broker.id] ?? 0);
  const skewed = views.filter(({counts}) => isUneven(capacities, counts));
  const uneven = skewed.filter(({key, counts}) => key.startsWith('of:') || isUneven(withoutFixed(capacities, counts, fixed), counts));
  const scope = skewed.length ? 'apart from elections and dormant resources, which balancing never moves' : 'by broker and resource';
  const out = rows.filter(({level}) => level === 'out').length;
  return card('load', 'Load', '', html`
    <p>${uneven.length ? html`${badge('warn', 'Uneven')} ${uneven.map(({name}) => name).slice(0, 3).join(', ')}`
      : html`${badge('good', 'Even')} ${out ? html`among ${rows.length - out}; ${badge('warn', `${out} not taking work`)}` : scope}`}</p>
    ${rows.length <= BARS_MAX ? bars(rows) : tiles(rows)}`, html`
    <select aria-label="Measure" @change=${e => choose('load', e.target.value)}>
      ${views.map(({key, name}) => html`<option value=${key} .selected=${key === view.key}>${name}</option>`)}
    </select>`);
}

function bars(rows) {
  const most = Math.max(1, ...rows.map(row => row.has));
  return table(['Broker', 'Rack', 'Load', 'Of fair share'], rows.map(({broker, has, share}) => [
    brokerLink(broker.id), broker.rack || '–',
    html`<span class="line"><progress aria-label="Broker ${broker.id}" max=${most} value=${has}></progress> ${number(has)}</span>`,
    percent(has, share)]));
}

// Hundreds of templates would delay the first view. The links are updated in place, so that they keep the focus.
customElements.define('broker-tiles', class extends HTMLElement {
  set rows(rows) {
    const links = [...this.querySelectorAll('a')];
    links.slice(rows.length).forEach(link => link.remove());
    rows.forEach(({broker, has, share, level}, i) => {
      const link = links[i] ?? this.appendChild(document.createElement('a'));
      link.className = `tile ${level}`;
      link.tabIndex = level === 'even' ? -1 : 0;
      link.href = `#/brokers/${broker.id}`;
      link.title = `Broker ${broker.id}: ${number(has)}, ${percent(has, share)} of its fair share`;
    });
  }
});

function tiles(rows) {
  const rack = name => {
    const inRack = rows.filter(row => row.broker.rack === name);
    const up = inRack.filter(row => row.level !== 'out');
    return html`<h3>${name ? `Rack ${name}` : 'No rack'}
      <span class="quiet">${percent(sum(up.map(row => row.has)), sum(up.map(row => row.share)))} of its fair share</span></h3>
      <broker-tiles class="tiles" .rows=${inRack}></broker-tiles>`;
  };
  return html`
    <p class="quiet"><i class="tile under"></i> less <i class="tile even"></i> fair ±10 % <i class="tile over"></i> more <i class="tile out"></i> takes no work</p>
    ${[...new Set(rows.map(row => row.broker.rack))].sort().map(rack)}`;
}
