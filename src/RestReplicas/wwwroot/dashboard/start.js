// Loads the scripts of the page, and tries again after an error, because a browser does not retry a script by itself.
// This file imports nothing else, and needs no element of the page: during an upgrade, both may be of another release.

const PAUSE = 1_000;
const MAX_RETRIES = 5;
const RETRIES = 'restreplicas-start-retries'; // a key of sessionStorage, which outlasts a reload
const MIXED = 'The scripts of this page do not fit together. During an upgrade, a load balancer can mix two releases.';

// Under a proxy's prefix, /db becomes /db/, so that links within the page do not load it again.
const { pathname } = new URL(document.baseURI);
if (pathname === `${location.pathname}/`) {
  history.replaceState(null, '', pathname + location.search + location.hash);
}

try {
  await import('./main.js');
  sessionStorage.removeItem(RETRIES);
} catch (error) {
  if (error instanceof TypeError) { // a script was not loaded: when a node fails, a load balancer closes connections
    retry('A script of this page could not be loaded. Trying again …');
  } else if (error instanceof SyntaxError) { // a module lacks what another one imports
    retryMixedReleases();
  }

  throw error;
}

function retryMixedReleases() {
  const retries = Number(sessionStorage.getItem(RETRIES)) + 1;
  if (retries > MAX_RETRIES) {
    sessionStorage.removeItem(RETRIES);
    say(`${MIXED} Open the dashboard at one node's own address, or reload this page later.`);
    return;
  }

  sessionStorage.setItem(RETRIES, retries);
  retry(`${MIXED} Trying again (${retries} of ${MAX_RETRIES}) …`);
}

function retry(message) {
  say(message);
  setTimeout(() => location.reload(), PAUSE);
}

function say(message) {
  const line = Object.assign(document.createElement('p'), { className: 'panel', textContent: message });
  line.setAttribute('role', 'alert');
  document.body.replaceChildren(line);
}
