// The pages of one broker, one partition, and the history.
import {html} from './lit-html.js';
import {ask} from './cluster.js';
import {action, operationActions} from './actions.js';
import {ELECTION, ELECTORS, KINDS, changes} from './history.js';
import {jobCard} from './jobs.js';
import {brokerProblems, brokerVitals, gateOf, replicaTable, service} from './observed.js';
import {PAGE_ROWS, age, answered, badBroker, badge, brokerLink, brokerState, card, choices, choose, clock, count, facts, field, forecast, joined, list,
  nameAndNumber, number, partitionLink, replicas, resourceLink, table, tags, words} from './parts.js';
import {meant} from './search.js';

const MINUTE_MS = 60_000;
const MOVES_SHOWN = 10;
const LAST_CHANGES_SHOWN = 50;
const HISTORY_SHOWN = 500;

const reach = ({firstTimestampMs}) => +firstTimestampMs ? html`<p class="quiet">This history reaches back ${age(firstTimestampMs)}.</p>` : '';

const askLastChanges = filter => ask('ReadHistory', {...filter, limit: LAST_CHANGES_SHOWN});

const lastChanges = filter =>
  card('history', 'Last changes', 'full', answered(askLastChanges(filter), reply => [changes(reply.changes), reach(reply)]));

/** Since when a partition has had its leader, or none, and why. The controller has only a recent grant in memory; the history has the rest. */
function since({partition: p, grant}) {
  const history = askLastChanges({resource: p.resource, partition: p.partition}).reply;
  const last = history?.changes.findLast(change => change.changesLeader || change.offset === p.leaderEpoch);
  // The history may be older or newer than the explanation.
  const change = grant ?? ((p.leader < 0 ? +last?.offset > +p.leaderEpoch || p.leaderEpoch === '0' : last?.offset === p.leaderEpoch) ? last : undefined);
  if (change) return html`<p>since ${clock(change.timestampMs)}, for ${age(change.timestampMs)}</p><p>Cause: ${change.cause.sentence}</p>`;
  const searchedMs = history?.changes.length === LAST_CHANGES_SHOWN ? history.changes[0].timestampMs : history?.firstTimestampMs;
  return !last && +searchedMs ? html`<p>for more than ${age(searchedMs)}</p>` : '';
}

export function brokerPage({cluster, nodes}, id) {
  const broker = cluster.brokers.find(other => other.id === id);
  const isLastSpare = broker?.voter && !cluster.silentVoters.includes(id) && cluster.quorum.failuresLeft === 1;
  const verdict = answered(ask('CanStop', {brokers: [id]}), reply => html`
    <p class="big ${reply.canStop ? '' : 'error'}">${reply.canStop ? 'Yes' : 'No'}</p>${list(reply.reasons.slice(0, 5))}
    ${reply.canStop && isLastSpare ? html`<p>${badge('warn', 'The quorum then tolerates 0 more failures')}</p>` : ''}`);
  if (!broker) return card('stop', `Can I stop node ${id}?`, 'full', verdict);

  const {tone, word, by, why, sinceMs} = brokerState(broker);
  const node = nodes.find(other => other.id === id);
  const gateProblem = gateOf(broker.observed)?.problem;
  const explanation = ask('ExplainBroker', {id});
  const loss = ask('Forecast', {suppositions: [{lostBroker: id}]});
  const drain = {kind: 'DRAIN', brokers: [id]};
  const operation = cluster.operations.find(open => open.id === broker.operation);
  const cordon = broker.cordoned ? 'Uncordon' : 'Cordon';
  return [
    card('broker', `Broker ${id}`, '', html`
      <p>${badge(tone, word)} for ${age(sinceMs)}. ${why} ${by && `(by ${by})`}</p>
      <p>It leads ${count(broker.leaders, 'partition')} and holds <a href="#/partitions?broker=${id}">${count(broker.replicas, 'replica')}</a>.
        ${brokerProblems(broker)}</p>
      ${facts({Address: broker.endpoint, Rack: broker.rack || 'none', Tags: explanation.reply ? tags(explanation.reply.broker.tags) : 'unknown',
        'Application version': broker.applicationVersion || 'none',
        Version: broker.version || 'unknown', Voter: broker.voter ? 'yes' : 'no', ...brokerVitals(broker)})}
      ${operation && html`<p>${operation.waitsFor}.</p>`}
      ${gateProblem && html`<p>The gate is closed: ${gateProblem}.</p>`}
      ${answered(explanation, reply => list([...reply.reasons, ...node?.problems ?? []]))}`,
    operation ? html`<span>${operationActions(operation)}</span>` : html`<span>${action(cordon, `muster brokers ${cordon.toLowerCase()} ${id}`, 'SetBrokerCordon', {id, cordoned: !broker.cordoned})}
      ${action('Drain', `muster brokers drain ${id}`, 'Drain', drain, {operation: drain})}</span>`),
    card('stop', 'Can I stop it?', '', html`${verdict}<h3>If it stays down</h3>${answered(loss, forecast)}`),
    card('would-move', 'Replicas that would move', '', answered(loss, ({moves, moveCount}) => moveCount === 0 ? html`<p>None.</p>` : html`
      ${table(['Partition', 'From', 'To'], moves.slice(0, MOVES_SHOWN).map(move =>
        [partitionLink(move), ...[move.from, move.to].map(end => end < 0 ? '–' : brokerLink(end))]))}
      <p class="quiet">${moveCount > MOVES_SHOWN ? `and ${number(moveCount - MOVES_SHOWN)} more` : ''}</p>`)),
    lastChanges({broker: id})];
}

export function partitionPage(resource, partition) {
  const explanation = ask('ExplainPartition', {resource, partition});
  const isParked = explanation.reply?.partition.phase === 'PARKED';
  return [
    card('partition', `Partition ${resource}/${partition}`, '', answered(explanation, ({partition: p, leaderReason, movement, checkpoint}) => html`
      <p class="big">${p.leader < 0 ? 'No leader' : html`Led by broker ${brokerLink(p.leader)}`}</p>
      ${since(explanation.reply)}
      <p>${service(p)}</p>
      <p>Assignment: ${words(p.phase)}, leader epoch ${p.leaderEpoch}</p>
      <p>Resource: ${resourceLink(resource)}</p>
      <p>Replicas: ${replicas(p)}</p>
      ${checkpoint ? html`<p>Checkpoint: ${count(checkpoint.sizeBytes, 'byte')}, written ${age(checkpoint.timestampMs)} ago</p>` : ''}
      ${p.minReady ? html`<p>A write needs ${p.minReady} ready. ${p.leader >= 0 && p.ready.length < p.minReady ? badge('bad', 'Writes are refused') : ''}</p>` : ''}
      ${p.leader < 0 ? html`<p>Waits for: ${p.election && p.dormant ? 'a candidate' : words(p.waitsFor)} ${joined(p.waitsForBrokers.map(brokerLink))}</p>` : ''}
      ${list([p.reason, leaderReason, movement].filter(Boolean))}`),
    isParked ? action('Release', `muster partitions release ${resource}/${partition}`, 'ReleasePartition', {resource, partition}) : ''),
    card('replicas', 'Replicas', 'wide', answered(explanation, reply => replicaTable(reply.partition))),
    explanation.reply?.job ? jobCard(explanation.reply.job) : '',
    card('elsewhere', 'Placement', 'full', answered(explanation, reply => table(['Broker', 'Replica', 'Reason'],
      [...reply.brokers].sort((a, b) => b.holds - a.holds).map(({id, holds, reason}) => [brokerLink(id), holds ? 'yes' : 'no', reason])))),
    lastChanges({resource, partition})];
}

/**
 * The filter for a typed name, or an answer instead of the history. A name that matches nothing stays, because it may be that of a deleted resource.
 * @returns {{filter?: object, similar?: string[], answer?: object}}
 */
function resourceFilter(text) {
  const {name, partition} = nameAndNumber(text);
  if (!name) return {filter: {}};
  const answers = [ask('ListResources', {name, limit: 1}), ask('ListResources', {nameContains: name, limit: PAGE_ROWS})];
  const unanswered = answers.find(({reply}) => !reply);
  if (unanswered) return {answer: unanswered};
  const [[exact], similar] = answers.map(({reply}) => reply.resources.map(resource => resource.name));
  const resource = meant(name, exact, similar);
  return resource || similar.length === 0 ? {filter: {resource: resource ?? name, partition}} : {similar};
}

const chooseAmong = names => html`<p>Several resources match: ${joined(names.map(name =>
  html`<a class="name" href="#/history?${new URLSearchParams({...Object.fromEntries(choices()), resource: name})}">${name}</a>`))}.</p>`;

export function historyPage({cluster}) {
  const {minutes, broker, resource = '', actor = '', kind: typed = ''} = Object.fromEntries(choices());
  const {filter, similar, answer} = resourceFilter(resource);
  const kind = typed.toUpperCase().replaceAll(/[ -]/g, '_');
  const isForElections = kind === ELECTION || actor.toLowerCase() === ELECTORS;
  // The time is no part of the question, which would otherwise be another one every second.
  const isRecent = change => !minutes || cluster.nowMs - (change.timestampMs || change.beforeMs) <= minutes * MINUTE_MS;
  const matches = change => isRecent(change) && (!kind || change.cause.kind === kind) && change.cause.actor.toLowerCase().includes(actor.toLowerCase());
  const result = kind && !KINDS.includes(kind) ? {error: `There is no kind '${typed}'. Choose one from the list.`}
    : badBroker(broker) ?? answer ?? (filter && ask('ReadHistory',
      {broker: broker || undefined, ...filter, ...isForElections ? {} : {actorContains: actor, kinds: kind ? [kind] : []}, limit: HISTORY_SHOWN}));
  return card('history', 'History', 'full', html`
    <p class="fields">${field('minutes', 'Last minutes', 'number')} ${field('broker', 'Broker', 'number')}
      ${field('resource', 'Resource')} ${field('actor', 'By')}
      <label>Kind <select @change=${event => choose('kind', event.target.value)}><option value="" .selected=${!kind}>all</option>
        ${KINDS.map(name => html`<option .selected=${name === kind}>${words(name)}</option>`)}</select></label></p>
    ${filter?.resource ? html`<p class="quiet">Changes of ${filter.resource}${filter.partition ? `/${filter.partition}` : ''}</p>` : ''}
    ${!result ? chooseAmong(similar) : answered(result, reply => html`
      ${reply.changes.length === HISTORY_SHOWN && isRecent(reply.changes[0])
        ? html`<p class="quiet">Only the newest ${HISTORY_SHOWN} changes were read. Use a filter to see older ones.</p>` : ''}
      ${changes(reply.changes, {matches, folds: !kind && !actor})} ${reach(reply)}`)}`);
}
