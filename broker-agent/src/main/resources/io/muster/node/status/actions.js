// Changes from the page: first the token, then the dry run, then the change.
import {html} from './lit-html.js';
import {addressed, ask, call, live, redraw} from './cluster.js';
import {answered, forecast} from './parts.js';

/** In memory only: it is gone with the tab. */
let token = '';
let open;

/** A button. `command` does the same in a terminal; `supposition` lets the dialog show what would move. */
export const action = (label, command, method, request, supposition) => html`
  <button @click=${() => begin({label, command, method, request, supposition})}>${label}…</button>`;

/** The buttons of an operation in progress. */
export function operationActions({id, kind, state}) {
  const change = verb => action(verb, `muster operations ${verb.toLowerCase()} ${id}`, 'ChangeOperation', {id, action: verb.toUpperCase()});
  const canPause = !['MAINTENANCE', 'REPLACE_NOW'].includes(kind);
  return html`${canPause ? change(state === 'PAUSED' ? 'Resume' : 'Pause') : ''} ${change('Cancel')}`;
}

function begin(chosen) {
  // The id makes it safe to press Apply again after an answer was lost.
  open = {...chosen, step: 'dry run', requestId: `page-${crypto.getRandomValues(new BigUint64Array(1))[0].toString(36)}`};
  redraw();
  document.querySelector('dialog').showModal();
}

async function send(event, dryRun) {
  event.preventDefault();
  const mine = open;
  if (mine.isBusy) return;
  mine.isBusy = true;
  redraw();
  const {reply, error} = await call(mine.method, {...mine.request, options: dryRun ? {dryRun} : {requestId: mine.requestId}}, token);
  Object.assign(mine, {isBusy: false, error}, reply && {
    step: dryRun ? 'apply' : 'done',
    result: `${dryRun ? 'Nothing has changed yet. The result would be' : 'Done'}: ${reply.message}`});
  redraw();
  if (mine === open && mine.step === 'done') document.querySelector('dialog .close').focus();
}

/**
 * Enter and a double click only repeat the dry run: Apply is another button, in another place, and does not get the focus. A busy button is not
 * disabled, or it would lose the focus.
 */
const buttons = ({step, isBusy = false}) => html`
  <button type="submit" aria-disabled=${isBusy}>Dry run</button>
  <button type="button" aria-disabled=${isBusy} ?disabled=${step !== 'apply'} @click=${event => send(event, false)}>Apply</button>`;

const tokenField = () => live.hasActions
  ? html`<p><label>Token <input type="password" required autocomplete="off" .value=${token} @input=${e => token = e.target.value.trim()}></label></p>`
  : html`<p class="quiet">This page is read-only. To act from here, set <code>http.status.token.file</code> on node ${live.node}.</p>`;

/** The browser returns the focus to the button, unless the change has removed that. */
function closed() {
  open = undefined;
  if (!document.activeElement?.closest('main')) document.querySelector('main').focus({preventScroll: true});
}

export const dialog = () => html`
  <dialog aria-label=${open?.label ?? 'Action'} @close=${closed}>${open && html`
    <form @submit=${event => send(event, true)}>
      <h2>${open.label}</h2>
      <p>In a terminal: <code>${addressed(open.command)}</code></p>
      ${open.supposition && open.step !== 'done' ? answered(ask('Forecast', {suppositions: [open.supposition]}), forecast) : ''}
      ${open.step === 'done' ? '' : tokenField()}
      <p role="status" class=${open.error ? 'error' : ''}>${open.error ?? open.result}</p>
      ${live.hasActions && open.step !== 'done' ? buttons(open) : ''}
      <button type="button" class="close" @click=${e => e.target.closest('dialog').close()}>Close</button>
    </form>`}
  </dialog>`;
