// @ts-check
// The API key that the user gave. It is kept for this tab, and sent to the nodes of this cluster only.

import { $, ask, partOf, write } from './dom.js';

const NAME = 'restreplicas-key';
const DECLINED = 'declined';

const FIRST_TIME = 'The data here is protected. Paste the key that you got from the person who looks after it.';
const AFTER_REFUSAL = 'That key is not valid. Check that you have copied all of it, or ask for a new one.';

/**
 * The open question, because several requests may be refused at the same time.
 * @type {Promise<boolean> | undefined}
 */
let asking;

export const currentKey = () => sessionStorage.getItem(NAME);

/**
 * Asks for another key after a refusal. Returns whether there is one to try.
 * @param {string | null} refused the key that was sent
 */
export async function askForKey(refused) {
  if (currentKey() !== refused) {
    return true; // the user gave a key after the request was sent
  }

  if (sessionStorage.getItem(DECLINED)) {
    return false;
  }

  asking ??= showDialog(refused === null ? FIRST_TIME : AFTER_REFUSAL).finally(() => {
    asking = undefined;
  });
  return asking;
}

/** @param {string} explanation */
async function showDialog(explanation) {
  const input = partOf($('key'), 'input');
  const isConfirmed = await ask('key', 'Please enter your key', explanation);
  const key = isConfirmed ? input.value.trim() : '';
  if (key) {
    sessionStorage.setItem(NAME, key);
  } else {
    sessionStorage.setItem(DECLINED, 'yes');
  }

  input.value = '';
  showButton();
  return key !== '';
}

/** Shows a button if a key is in use or missing. A click removes the key, and the next request asks for another one. */
export function showButton() {
  const isKnown = currentKey() !== null;
  $('key-button').hidden = !isKnown && !sessionStorage.getItem(DECLINED);
  write($('key-button'), isKnown ? 'Change key' : 'Enter key');
  $('key-button').onclick = () => {
    sessionStorage.removeItem(NAME);
    sessionStorage.removeItem(DECLINED);
    location.reload();
  };
}
