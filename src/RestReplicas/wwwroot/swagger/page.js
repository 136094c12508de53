// Adapts Swagger UI to the document that PageDocument writes. Swashbuckle's own options for functions need eval, which the page's policy
// forbids. So this runs before the page's script that calls SwaggerUIBundle, and adds to its options.
const STREAM_MILLISECONDS = 2000;

/** Swagger UI shows a response only when it has ended, so this ends streams of events. */
async function fetchAndEndStreams(url, request) {
  const response = await fetch(url, request);
  if (!response.headers.get("Content-Type")?.startsWith("text/event-stream")) {
    return response;
  }

  const chunks = [];
  const signal = AbortSignal.timeout(STREAM_MILLISECONDS);
  try {
    await response.body.pipeTo(new WritableStream({ write: (chunk) => chunks.push(chunk) }), { signal });
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
  }

  return new Response(new Blob(chunks), response);
}

/** Opens the operation that a link of the introduction names, also if its group is folded. */
function openStep(event) {
  const link = event.target.closest(".info a[href^='#']");
  if (!link) {
    return;
  }

  event.preventDefault();
  const id = link.hash.slice(1);
  const { specSelectors, layoutActions } = window.ui;
  const step = specSelectors.operations().find((each) => each.getIn(["operation", "operationId"]) === id);
  const group = step.getIn(["operation", "tags", 0]);
  layoutActions.show(["operations-tag", group], true);
  layoutActions.show(["operations", group, id], true);
  requestAnimationFrame(() => document.querySelector(`.opblock[id$='-${id}']`).scrollIntoView());
}

/** After a click on Execute, scrolls to the response, which may be far below the button. */
function showResponse(event) {
  const operation = event.target.closest("button.execute")?.closest(".opblock");
  operation?.querySelector(".responses-wrapper").scrollIntoView();
}

addEventListener("click", openStep);
addEventListener("click", showResponse);
addEventListener("load", () => {
  const orderOf = (each) => each.getIn(["operation", "x-order"]);
  const additions = {
    operationsSorter: (first, second) => orderOf(first) - orderOf(second),

    // Without -L, a curl command stops at a follower's redirect.
    requestInterceptor: (request) => Object.assign(request, { curlOptions: ["-L"], userFetch: fetchAndEndStreams }),
  };
  const create = window.SwaggerUIBundle;
  window.SwaggerUIBundle = Object.assign((options) => create({ ...options, ...additions }), create);

  const way = document.createElement("nav");
  way.append(Object.assign(document.createElement("a"), { href: "../", textContent: "← Documents and cluster" }));
  document.body.prepend(way);
});
