// The first view: one card for each question of somebody on call.
import {html} from './lit-html.js';
import {action, operationActions} from './actions.js';
import {brokersCard} from './brokers.js';
import {changes} from './history.js';
import {load} from './load.js';
import {age, badge, brokerLink, card, choices, choose, clock, count, duration, joined, list,
  looksDead, number, partitionLink, table, words} from './parts.js';

const CHANGES_SHOWN = 12;
// The rows of the partitions card. The count is the field `counted` of ServiceCounts, or else that of the PartitionTrouble of this kind.
// `show` is the filter of the partition list. A rare row is hidden while its count is 0.
const TROUBLES = [
  {name: 'Unserved', tone: 'bad', kind: 'NOT_SERVING', counted: 'unserved', show: 'unserved'},
  {name: 'Waiting for the old owner', tone: 'warn', counted: 'waiting', show: 'unserved', isRare: true},
  {name: 'Unknown', tone: 'warn', kind: 'NOT_REPORTED', counted: 'unknown', isRare: true},
  {name: 'Failing', tone: 'bad', kind: 'FAILING', counted: 'failing', show: 'failing', isRare: true},
  {name: 'Stuck', tone: 'bad', kind: 'STUCK', counted: 'stuck', show: 'failing', isRare: true},
  {name: 'Below minimum', tone: 'bad', kind: 'BELOW_MIN_READY', show: 'underReplicated', isRare: true},
  {name: 'Under-replicated', tone: 'warn', kind: 'UNDER_REPLICATED', counted: 'underReplicated', show: 'underReplicated', isRare: true},
  {name: 'No leader', tone: 'bad', kind: 'LEADERLESS', show: 'leaderless'},
  {name: 'Parked', tone: 'bad', kind: 'PARKED', show: 'parked'},
  {name: 'Unsettled (moving)', tone: 'warn', kind: 'UNSETTLED'},
  {name: 'Replica not ready', tone: 'warn', kind: 'NOT_READY'}];

const column = (...cards) => html`<div class="column">${cards}</div>`;

/** The first frame omits the two tables below the charts. */
export const overview = ({cluster, nodes}, isFirstFrame) => [
  column(controller(cluster), fencing(cluster), versions(cluster, nodes)), column(partitions(cluster), limits(cluster, nodes)),
  column(moves(cluster), load(cluster)), charts(), isFirstFrame ? [] : [brokersCard(cluster), history(cluster)]];

export const charts = () => card('charts', 'Last hour', 'full', html`<timeline-charts></timeline-charts>`);

function controller({quorum, silentVoters, controllerSinceMs}) {
  const voter = ({nodeId, lag}) => silentVoters.includes(nodeId)
    ? badge('bad', `node ${nodeId} down`) : badge('good', `node ${nodeId}${+lag > 10 ? `, ${number(lag)} behind` : ''}`);
  return card('controller', 'Controller', '', html`
    <p class="big">Node ${quorum.leaderId}</p>
    <p>since ${clock(controllerSinceMs)}, for ${age(controllerSinceMs)} <span class="quiet">(epoch ${quorum.leaderEpoch})</span></p>
    <p>Voters: ${quorum.currentVoters.map(voter)}</p>
    <p>${2 * silentVoters.length >= quorum.currentVoters.length ? badge('bad', 'No majority')
      : badge(quorum.failuresLeft ? 'good' : 'warn', `${quorum.currentVoters.length - silentVoters.length} of ${count(quorum.currentVoters.length, 'voter')} up;
        tolerates ${count(quorum.failuresLeft, 'more failure')}`)}</p>`);
}

const ledByTheSilent = cluster => cluster.brokers.filter(looksDead).reduce((sum, broker) => sum + broker.leaders, 0);

/** The partitions that are meant to have no leader. */
const resting = cluster => Object.entries({paused: cluster.pausedPartitions, dormant: cluster.dormantPartitions})
  .filter(([, total]) => total).map(([word, total]) => badge(word === 'paused' ? 'warn' : '', `${number(total)} ${word}`));

function partitions(cluster) {
  const troubles = [...cluster.troubles, ...cluster.observedTroubles];
  const rows = TROUBLES.flatMap(({name, tone, kind, counted, show, isRare}) => {
    const trouble = troubles.find(other => other.kind === kind);
    const all = cluster.observed?.[counted] ?? trouble?.count;
    const total = counted === 'unserved' && all ? all - (cluster.observed.waiting ?? 0) : all;
    const intended = kind === 'LEADERLESS' ? resting(cluster) : [];
    const label = html`<span class="line">${(total || intended.length) && show ? html`<a href="#/partitions?show=${show}">${name}</a>` : name}</span>`;
    if (!total) return isRare ? [] : [[label, intended.length ? intended : badge('', total ?? 'unknown'), '', '']];
    // A gap that has not lasted is no finding, so it must not look like one beside the verdict.
    return [[label, [badge(trouble || tone === 'warn' ? tone : 'warn', number(total)), intended], trouble ? age(trouble.sinceMs) : '', trouble?.examples.slice(0, 1).map(partitionLink)]];
  });
  return card('partitions', 'Partitions', '', table(['State', 'Count', 'For', 'Example'], rows),
    html`<a href="#/resources">${number(cluster.partitions)} in ${count(cluster.resourceCount, 'resource')}</a>`);
}

function moves(cluster) {
  const moving = cluster.troubles.find(trouble => trouble.kind === 'UNSETTLED').count;
  const pausedMs = +cluster.balancePausedMs;
  return card('moves', 'Moves', '', html`
    ${cluster.operations.map(operation)}
    ${cluster.operations.length || moving ? html`<p class="quiet">Pausing is safe: moves in progress still complete.</p>` : html`<p class="big">Nothing is moving</p>`}
    <p>${pausedMs ? badge('warn', `Balancing is paused for ${duration(pausedMs)}`) : 'Automatic balancing is on.'}
      ${pausedMs ? action('Resume balancing', 'muster balance resume', 'PauseBalance', {})
        : action('Pause balancing', 'muster balance pause --for 1h', 'PauseBalance', {durationMs: 3_600_000})}</p>`,
  moving ? badge('warn', `${count(moving, 'partition')} moving`) : '');
}

function operation(open) {
  const isPaused = open.state === 'PAUSED';
  return html`
    <p>${badge('warn', words(open.kind))} broker ${joined(open.brokers.map(brokerLink))}, by ${open.actor}
      ${operationActions(open)}</p>
    <p><progress aria-label="Progress" max=${open.total || 1} value=${open.done}></progress> ${number(open.done)} of ${number(open.total)},
      ${isPaused ? 'paused' : +open.leftMs < 0 ? 'no estimate' : `about ${duration(+open.leftMs)} left`}</p>
    <p class="quiet">${open.waitsFor}</p>`;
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
      ...valueOf(worst) ? [html`<span class="line">${number(Math.round(valueOf(worst)))} of ${number(limit)} ${unit}</span>`, worst.id] : ['no data', '']];
  };
  return card('limits', 'Limits', '', nodes.length === 0 ? html`<p class="quiet">Loading…</p>` : html`
    ${table(['Worst', 'Use', 'Value', 'Node'], [
      row('Lease renewal', node => node.renewalMaxMs, leaseMs, 0.5, 'ms'),
      row('Commit', node => node.commitMaxMs, leaseMs, 0.25, 'ms'),
      row('Disk used', node => +node.diskTotalBytes && 100 * (1 - node.diskFreeBytes / node.diskTotalBytes), 100, 0.9, '%')])}
    <p class="quiet">Latency: the 2-minute maximum, relative to the lease.</p>`, unanswered(nodes));
}

function fencing(cluster) {
  if (!cluster.fencingHold) {
    return card('fencing', 'Fencing', '', html`<p>${badge('good', 'Not held')} Dead brokers are fenced automatically.</p>`);
  }
  const silent = cluster.brokers.filter(looksDead).length;
  return card('fencing', 'Fencing', '', html`<p>${badge('warn', 'Held')} New copies and automatic unclean elections wait.</p>
    <p>${silent ? `Not fenced yet: ${count(silent, 'silent broker')}, leading ${count(ledByTheSilent(cluster), 'partition')}.` : 'No silent broker is left to fence.'}</p>
    <p class="quiet">Partitions fail over if a healthy broker is left. The hold ends by itself when the other brokers are stable.</p>`,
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
      ${nodes.length ? `${asked} of ${count(nodes.length, 'node')} responded` : ''}</p>
    ${list(differences.slice(0, 10))}
    <p class="quiet">The log is written at format level ${cluster.quorum.formatLevel}.</p>`, unanswered(nodes));
}

function history(cluster) {
  const wanted = choices().get('find') ?? '';
  const matches = ({cause, effects}) => `${cause.sentence} ${effects.join(' ')} ${cause.actor} ${words(cause.kind)} ${cause.requestId}`.toLowerCase().includes(wanted.toLowerCase());
  const body = cluster.changes ? changes(cluster.changes, {matches, rowsMax: CHANGES_SHOWN}) : html`<p class="quiet">Loading…</p>`;
  return card('history', 'Latest changes', 'full', body, html`
    <span><input type="search" aria-label="Filter the changes" placeholder="Filter" .value=${wanted} @input=${e => choose('find', e.target.value)}>
    <a href="#/history?minutes=60">All of the last hour</a></span>`);
}
