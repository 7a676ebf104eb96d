// @ts-check
// The search field. It opens the only match, or else the list of matches.
import {call, live} from './cluster.js';
import {PAGE_ROWS, isNode, nameAndNumber} from './parts.js';

/** The names of the matching resources; none while no controller can be asked. @param {object} request a ListResourcesRequest */
async function resources(request) {
  const {reply} = live.isLost || live.report?.stale ? {} : await call('ListResources', request);
  return reply?.resources.map(resource => resource.name) ?? [];
}

/**
 * The one resource that a typed name means, if there is one.
 * @param {string} typed
 * @param {string | undefined} exact the resource with exactly that name
 * @param {string[]} similar those whose names contain it
 */
export function meant(typed, exact, similar) {
  const equal = similar.filter(other => other.toLowerCase() === typed.toLowerCase());
  return exact === typed ? typed : [equal, similar].find(names => names.length === 1)?.[0];
}

/** @param {string} text */
async function pathTo(text) {
  const {name, partition} = nameAndNumber(text);
  const [[exact], similar] = await Promise.all([resources({name, limit: 1}), resources({nameContains: name, limit: PAGE_ROWS})]);
  const list = `resources?name=${encodeURIComponent(name)}`;
  if (isNode(text)) return exact ? list : `brokers/${text}`;
  const match = meant(name, exact, similar);
  if (partition && name && (match || similar.length === 0)) return `partitions/${encodeURIComponent(match ?? name)}/${partition}`;
  return match ? `resources/${match}` : list;
}

/** @param {SubmitEvent & {target: any}} event */
export async function search(event) {
  event.preventDefault();
  const text = event.target.elements.name.value.trim();
  event.target.reset();
  location.hash = `/${await pathTo(text)}`;
}
