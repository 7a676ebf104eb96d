// The pages of one broker, one partition, and the history.
import {html} from './lit-html.js';
import {ask} from './cluster.js';
import {action} from './actions.js';
import {age, answered, badge, brokerLink, brokerState, card, changes, choices, choose, count, forecast, joined, list, number, partitionLink,
  table, words} from './parts.js';

const MINUTE_MS = 60_000;
const MOVES_SHOWN = 50;
const HISTORY_SHOWN = 500;

const lastChanges = filter =>
  card('history', 'Last changes', 'full tall', answered(ask('ReadHistory', {...filter, limit: 50}), reply => changes(reply.changes)));

export function brokerPage({cluster, nodes}, id) {
  const broker = cluster.brokers.find(other => other.id === id);
  const isLastSpare = broker?.voter && !cluster.silentVoters.includes(id) && cluster.quorum.failuresLeft === 1;
  const verdict = answered(ask('CanStop', {brokers: [id]}), reply => html`
    <p class="big ${reply.canStop ? '' : 'error'}">${reply.canStop ? 'Yes' : 'No'}</p>${list(reply.reasons.slice(0, 5))}
    ${reply.canStop && isLastSpare ? html`<p>${badge('warn', 'Then no other voter may fail')}</p>` : ''}`);
  if (!broker) return card('stop', `Can I stop node ${id}?`, 'full', verdict);

  const {tone, word, by, why, sinceMs} = brokerState(broker);
  const node = nodes.find(other => other.id === id);
  const loss = ask('Forecast', {suppositions: [{lostBroker: id}]});
  const drain = {kind: 'DRAIN', brokers: [id]};
  const cordon = broker.cordoned ? 'Uncordon' : 'Cordon';
  return [
    card('broker', `Broker ${id}`, 'tall', html`
      <p>${badge(tone, word)} for ${age(sinceMs)}. ${why} ${by && `(by ${by})`}</p>
      <p>It leads ${count(broker.leaders, 'partition')} and holds ${count(broker.replicas, 'replica')}.</p>
      <p class="quiet">${[broker.endpoint, broker.rack && `rack ${broker.rack}`, broker.version && `version ${broker.version}`,
        broker.voter && 'voter'].filter(Boolean).join(' · ')}</p>
      ${answered(ask('ExplainBroker', {id}), reply => list([...reply.reasons, ...node?.problems ?? []]))}`,
    html`<span>${action(cordon, `muster brokers ${cordon.toLowerCase()} ${id}`, 'SetBrokerCordon', {id, cordoned: !broker.cordoned})}
      ${action('Drain', `muster brokers drain ${id}`, 'Drain', drain, {operation: drain})}</span>`),
    card('stop', 'Can I stop it?', 'tall', html`${verdict}<h3>If it stays away</h3>${answered(loss, forecast)}`),
    card('would-move', 'Replicas that would move', 'tall', answered(loss, ({moves, moveCount}) => moveCount === 0 ? html`<p>None.</p>` : html`
      ${table(['Partition', 'From', 'To'], moves.slice(0, MOVES_SHOWN).map(move =>
        [partitionLink(move), ...[move.from, move.to].map(end => end < 0 ? '–' : brokerLink(end))]))}
      <p class="quiet">${moveCount > MOVES_SHOWN ? `and ${number(moveCount - MOVES_SHOWN)} more` : ''}</p>`)),
    lastChanges({broker: id})];
}

export function partitionPage(resource, partition) {
  const explanation = ask('ExplainPartition', {resource, partition});
  const isParked = explanation.reply?.partition.phase === 'PARKED';
  return [
    card('partition', `Partition ${resource}/${partition}`, 'tall', answered(explanation, ({partition: p, leaderReason, movement}) => html`
      <p class="big">${p.leader < 0 ? 'No leader' : html`Led by broker ${brokerLink(p.leader)}`}</p>
      <p>${badge(p.leader < 0 ? 'bad' : 'good', words(p.phase))} leader epoch ${p.leaderEpoch}</p>
      <p>Replicas: ${joined(p.replicas.map(id => html`${brokerLink(id)}${p.ready.includes(id) ? '' : p.eligible?.includes(id) ? ' (not ready, eligible)' : ' (not ready)'}`))}</p>
      ${p.minReady ? html`<p>A write needs ${p.minReady} ready. ${p.leader >= 0 && p.ready.length < p.minReady ? badge('bad', 'Writes are refused') : ''}</p>` : ''}
      ${p.leader < 0 ? html`<p>Waits for: ${words(p.waitsFor)} ${joined(p.waitsForBrokers.map(brokerLink))}</p>` : ''}
      ${list([p.reason, leaderReason, movement].filter(Boolean))}`),
    isParked ? action('Release', `muster partitions release ${resource}/${partition}`, 'ReleasePartition', {resource, partition}) : ''),
    card('elsewhere', 'Why there, and why not elsewhere', 'wide tall', answered(explanation, reply => table(['Broker', 'Holds it', 'Why'],
      [...reply.brokers].sort((a, b) => b.holds - a.holds).map(({id, holds, reason}) => [brokerLink(id), holds ? 'yes' : 'no', reason])))),
    lastChanges({resource, partition})];
}

export function historyPage({cluster}) {
  const {minutes = '60', broker, resource, actor, kind} = Object.fromEntries(choices());
  const field = (name, label, value = '', type = 'text') =>
    html`<label>${label} <input type=${type} .value=${value} @change=${e => choose(name, e.target.value.trim())}></label>`;
  const kinds = kind && [kind.toUpperCase().replaceAll(' ', '_')];
  // The time is no part of the question, which would otherwise be another one every second.
  const isRecent = change => cluster.nowMs - change.timestampMs <= minutes * MINUTE_MS;
  return card('history', 'History', 'full open', html`
    <p class="fields">${field('minutes', 'Last minutes', minutes, 'number')} ${field('broker', 'Broker', broker, 'number')}
      ${field('resource', 'Resource', resource)} ${field('actor', 'By', actor)} ${field('kind', 'Kind', kind)}</p>
    ${answered(ask('ReadHistory', {broker, resource, actor, kinds, limit: HISTORY_SHOWN}), reply => {
      const recent = reply.changes.filter(isRecent);
      return html`${recent.length === HISTORY_SHOWN ? html`<p class="quiet">These are the newest ${HISTORY_SHOWN}. Use a filter to see older ones.</p>` : ''}
        ${changes(recent)}`;
    })}`);
}
