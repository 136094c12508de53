// Loads the scripts of the page, and tries again after an error. When a node fails,
// a load balancer closes connections, and a browser does not retry a script by itself.

const PAUSE = 1_000;

import('./main.js').catch(error => {
  if (error instanceof TypeError) { // the script was not loaded; other errors are faults in it
    setTimeout(() => location.reload(), PAUSE);
  }

  throw error;
});
