// The API key that the user gave. It is kept for this tab, and sent to the nodes of this cluster only.

import { $, ask, write } from './dom.js';

const NAME = 'restreplicas-key';
const DECLINED = 'declined';

let asking; // the open question, because several requests may be refused at the same time

export const currentKey = () => sessionStorage.getItem(NAME);

/** Asks for another key after a refusal. Returns whether there is one to try. */
export function askForKey(refused, explanation) {
  if (currentKey() !== refused) {
    return true; // the user gave a key after the request was sent
  }

  const reason = refused === null ? explanation : 'That key is not valid: it is misspelt, was revoked, or belongs to another cluster.';
  return sessionStorage.getItem(DECLINED) ? false : asking ??= showDialog(reason).finally(() => asking = undefined);
}

async function showDialog(explanation) {
  const input = $('key').querySelector('input');
  const isGiven = await ask('key', 'This cluster wants an API key.', explanation) && input.value.trim() !== '';
  sessionStorage.setItem(...isGiven ? [NAME, input.value.trim()] : [DECLINED, 'yes']);
  input.value = '';
  showButton();
  return isGiven;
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
