import { all, create } from './dom.js';

const feedbackMs = 2000;

/** Puts a button after each command. */
export function addCopyButtons() {
  for (const command of all('.command')) {
    const button = create('button', 'copy', 'Copy');
    button.ariaLive = 'polite';
    button.addEventListener('click', () => void copy(command, button));
    command.after(button);
  }
}

/**
 * @param {HTMLElement} command
 * @param {HTMLElement} button
 */
async function copy(command, button) {
  try {
    await navigator.clipboard.writeText(command.textContent);
    button.textContent = 'Copied';
  } catch {
    // A page that is served over plain HTTP has no access to the clipboard.
    getSelection()?.selectAllChildren(command);
    button.textContent = 'Selected';
  }
  setTimeout(() => (button.textContent = 'Copy'), feedbackMs);
}
