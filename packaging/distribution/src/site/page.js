// @ts-check
// Adds a copy button to each code block, and scrolls the navigation to the current page.

/** @type {(block: HTMLElement, button: HTMLButtonElement) => Promise<void>} */
async function copy(block, button) {
  button.focus(); // Safari does not focus a clicked button, and blur resets the label
  try {
    // without the final newline, a shell does not run the last command on paste
    await navigator.clipboard.writeText(block.textContent.trimEnd());
    button.textContent = 'Copied';
  } catch { // plain HTTP has no clipboard API, and the user may deny access
    getSelection()?.selectAllChildren(block);
    button.textContent = 'Selected';
  }
}

for (const block of document.querySelectorAll('pre')) {
  const frame = Object.assign(document.createElement('div'), {className: 'code'});
  const button = Object.assign(document.createElement('button'), {textContent: 'Copy', ariaLive: 'polite'});
  button.addEventListener('click', () => copy(block, button));
  button.addEventListener('blur', () => { button.textContent = 'Copy'; });
  block.tabIndex = 0; // long lines scroll by keyboard
  block.replaceWith(frame);
  frame.append(block, button);
}

const contents = document.querySelector('nav');
const current = contents?.querySelector('[aria-current]');
if (contents && current instanceof HTMLElement) contents.scrollTop = current.offsetTop - contents.clientHeight / 2;
