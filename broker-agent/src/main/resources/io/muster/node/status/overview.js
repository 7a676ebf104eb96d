// The first view: one card for each question of somebody on call.
import {html} from './lit-html.js';
import {action} from './actions.js';
import {load} from './load.js';
import {age, badge, brokerLink, brokerState, card, changes, choices, choose, clock, count, duration, joined, list,
  looksDead, number, partitionLink, table, words} from './parts.js';

const BROKERS_SHOWN = 20;
const CHANGES_SHOWN = 30;
const RUN_MAX = 8;
const TONES = ['bad', 'warn', 'good'];
const TROUBLES = {
  LEADERLESS: ['No leader', 'bad'], PARKED: ['Parked', 'bad'], UNSETTLED: ['Unsettled (moving)', 'warn'], NOT_READY: ['Replica not ready', 'warn'],
  UNDER_REPLICATED: ['Under-replicated', 'warn'], BELOW_MIN_READY: ['Below minimum', 'bad']};
// Sent only while they occur, and shown first: the card has room for five rows.
const LEADING = ['BELOW_MIN_READY', 'UNDER_REPLICATED'];

export const overview = ({cluster, nodes}) => [
  controller(cluster), partitions(cluster), moves(cluster), brokers(cluster), load(cluster),
  limits(cluster, nodes), fencing(cluster), versions(cluster, nodes), history(cluster)];

function controller({quorum, silentVoters, controllerSinceMs}) {
  const voter = ({nodeId, lag}) => silentVoters.includes(nodeId)
    ? badge('bad', `node ${nodeId} silent`) : badge('good', `node ${nodeId}${+lag > 10 ? `, ${number(lag)} behind` : ''}`);
  return card('controller', 'Controller', '', html`
    <p class="big">Node ${quorum.leaderId}</p>
    <p>since ${clock(controllerSinceMs)}, for ${age(controllerSinceMs)} <span class="quiet">(epoch ${quorum.leaderEpoch})</span></p>
    <p>Voters: ${quorum.currentVoters.map(voter)}</p>
    <p>${2 * silentVoters.length >= quorum.currentVoters.length ? badge('bad', 'No majority')
      : quorum.failuresLeft ? badge('good', `${count(quorum.failuresLeft, 'voter')} may fail`) : badge('warn', 'No voter may fail')}</p>`);
}

const ledByTheSilent = cluster => cluster.brokers.filter(looksDead).reduce((sum, broker) => sum + broker.leaders, 0);

function partitions(cluster) {
  const row = trouble => {
    const [name, tone] = TROUBLES[trouble.kind];
    return [html`<span class="line">${name}</span>`, ...(trouble.count
      ? [badge(tone, number(trouble.count)), age(trouble.sinceMs), html`<span class="line">${trouble.examples.slice(0, 1).map(partitionLink)}</span>`]
      : [badge('', 0), '', ''])];
  };
  const rows = cluster.troubles.filter(trouble => !LEADING.includes(trouble.kind)).map(row);
  const unserved = ledByTheSilent(cluster);
  rows.splice(1, 0, ['Leader is silent', badge(unserved ? 'bad' : '', number(unserved)), '', '']);
  rows.unshift(...LEADING.flatMap(kind => cluster.troubles.filter(trouble => trouble.kind === kind)).map(row));
  return card('partitions', 'Partitions', '', table(['State', 'Count', 'For', 'Such as'], rows),
    html`<span class="quiet">${number(cluster.partitions)} in ${count(cluster.resourceCount, 'resource')}</span>`);
}

function moves(cluster) {
  const moving = cluster.troubles.find(trouble => trouble.kind === 'UNSETTLED').count;
  const pausedMs = +cluster.balancePausedMs;
  return card('moves', 'Moves', '', html`
    ${cluster.operations.map(operation)}
    ${cluster.operations.length || moving ? html`<p class="quiet">Pausing is safe: what is on its way still arrives.</p>` : html`<p class="big">Nothing is moving</p>`}
    <p>${pausedMs ? badge('warn', `Balancing is paused for ${duration(pausedMs)}`) : 'Automatic balancing is on.'}
      ${pausedMs ? action('Resume balancing', 'muster balance resume', 'PauseBalance', {})
        : action('Pause balancing', 'muster balance pause --for 1h', 'PauseBalance', {durationMs: 3_600_000})}</p>`,
  moving ? badge('warn', `${count(moving, 'partition')} moving`) : '');
}

function operation(open) {
  const change = verb => action(verb, `muster operations ${verb.toLowerCase()} ${open.id}`, 'ChangeOperation', {id: open.id, action: verb.toUpperCase()});
  const isPaused = open.state === 'PAUSED';
  const canPause = !['MAINTENANCE', 'REPLACE_NOW'].includes(open.kind);
  return html`
    <p>${badge('warn', words(open.kind))} broker ${joined(open.brokers.map(brokerLink))}, by ${open.actor}
      ${canPause ? change(isPaused ? 'Resume' : 'Pause') : ''} ${change('Cancel')}</p>
    <p><progress aria-label="Progress" max=${open.total || 1} value=${open.done}></progress> ${number(open.done)} of ${number(open.total)},
      ${isPaused ? 'paused' : +open.leftMs < 0 ? 'too early for an estimate' : `about ${duration(+open.leftMs)} left`}</p>
    <p class="quiet">${open.waitsFor}</p>`;
}

function brokers(cluster) {
  const all = cluster.brokers.map(broker => ({broker, ...brokerState(broker)})).sort((a, b) => TONES.indexOf(a.tone) - TONES.indexOf(b.tone));
  const shown = choices().has('brokers') ? all : all.slice(0, BROKERS_SHOWN);
  const sums = [...new Map(all.map(row => [row.word, row.tone]))].map(([word, tone]) => badge(tone, `${all.filter(row => row.word === word).length} ${word}`));
  return card('brokers', 'Brokers', 'wide tall', html`
    ${table(['Id', 'State', 'For', 'Why', 'Leads', 'Replicas', 'Version', 'Check'], shown.map(({broker, tone, word, by, why, sinceMs}) => [
      brokerLink(broker.id), badge(tone, word), age(sinceMs), html`${why} <span class="quiet">${by && `(by ${by})`}</span>`,
      number(broker.leaders), number(broker.replicas), broker.version || 'unknown',
      html`<a class="line" href="#/brokers/${broker.id}">${tone === 'bad' ? 'Details' : 'Can I stop it?'}</a>`]))}
    ${shown.length < all.length ? html`<p><button @click=${() => choose('brokers', 'all')}>Show all ${all.length}</button></p>` : ''}`,
  html`<span>${sums}</span>`);
}

function unanswered(nodes) {
  const silent = nodes.filter(node => node.failure).length;
  return silent ? badge('warn', `unknown for ${count(silent, 'node')}`) : '';
}

function limits(cluster, nodes) {
  const leaseMs = +cluster.leaseMs;
  const row = (name, valueOf, limit, warnAt, unit) => {
    const worst = nodes.reduce((a, b) => valueOf(b) > valueOf(a) ? b : a);
    return [name, html`<meter aria-label=${name} max=${limit} high=${limit * warnAt} optimum="0" value=${valueOf(worst)}></meter>`,
      ...valueOf(worst) ? [html`<span class="line">${number(Math.round(valueOf(worst)))} of ${number(limit)} ${unit}</span>`, worst.id] : ['none lately', '']];
  };
  return card('limits', 'Limits', '', nodes.length === 0 ? html`<p class="quiet">Asking the nodes…</p>` : html`
    ${table(['Worst', 'Use', 'Value', 'Node'], [
      row('Lease renewal', node => node.renewalMaxMs, leaseMs, 0.5, 'ms'),
      row('Commit', node => node.commitMaxMs, leaseMs, 0.25, 'ms'),
      row('Disk used', node => +node.diskTotalBytes && 100 * (1 - node.diskFreeBytes / node.diskTotalBytes), 100, 0.9, '%')])}
    <p class="quiet">Times: slowest of 2 minutes, against the lease.</p>`, unanswered(nodes));
}

function fencing(cluster) {
  if (!cluster.fencingHold) {
    return card('fencing', 'Fencing', '', html`<p class="big">Not held</p>
      <p>Dead brokers are fenced, and their work moves to others.</p>
      <p class="quiet">If too many look dead at once, the controller holds fencing and waits for you.</p>`);
  }
  const dead = cluster.brokers.filter(looksDead);
  return card('fencing', 'Fencing', '', html`<p class="big error">Held</p>
    <p>Lifting the hold would fence ${count(dead.length, 'broker')}. Their ${count(ledByTheSilent(cluster),  'partition')} would get another
      leader. Those whose state only the silent brokers have would get none.</p>
    <p class="quiet">Lift it only if the silent brokers are really dead.</p>`,
  action('Lift the hold', 'muster brokers lift-hold --for 10m', 'LiftFencingHold', {durationMs: 600_000}));
}

function versions(cluster, nodes) {
  const ofNodes = [...new Map([...cluster.brokers, ...nodes].filter(node => node.version).map(node => [node.id, node.version])).values()];
  const distinct = [...new Set(ofNodes)].sort();
  const differences = nodes.flatMap(node => node.differences.map(sentence => `Node ${node.id}: ${sentence}`));
  const asked = nodes.filter(node => !node.failure).length;
  const agree = (what, known) => known < Math.max(nodes.length, cluster.brokers.length)
    ? badge('', `${what} agree where known`) : badge('good', `${what} agree`);
  return card('versions', 'Versions and settings', '', html`
    <p>${distinct.length > 1 ? badge('warn', 'Versions differ') : agree('Versions', ofNodes.length)}
      ${distinct.map(version => `${version} on ${count(ofNodes.filter(other => other === version).length, 'node')}`).join(', ')}</p>
    <p>${differences.length ? badge('warn', 'Settings differ') : asked ? agree('Settings', asked) : badge('', 'Settings not known yet')}
      ${nodes.length ? `${asked} of ${count(nodes.length, 'node')} answered` : ''}</p>
    ${list(differences.slice(0, 10))}
    <p class="quiet">The log is written at format level ${cluster.quorum.formatLevel}.</p>`, unanswered(nodes));
}

/** Of a long run of one kind, such as when hundreds of brokers start, only the last change. */
function folded(all) {
  const runs = [];
  all.forEach((change, i) => change.cause.kind === all[i - 1]?.cause.kind ? runs.at(-1).push(change) : runs.push([change]));
  return runs.flatMap(run => run.length <= RUN_MAX ? run : {...run.at(-1), effects: [`and at least ${run.length - 1} more of this kind before it`]});
}

function history(cluster) {
  const wanted = choices().get('find') ?? '';
  const matches = ({cause}) => `${cause.sentence} ${cause.actor} ${words(cause.kind)} ${cause.requestId}`.toLowerCase().includes(wanted.toLowerCase());
  return card('history', 'Latest changes', 'full tall', changes(folded(cluster.changes.filter(matches)).slice(-CHANGES_SHOWN)), html`
    <span><input type="search" aria-label="Filter the changes" placeholder="Filter" .value=${wanted} @input=${e => choose('find', e.target.value)}>
    <a href="#/history">All of the last hour</a></span>`);
}
