// Adds -L to the curl commands, which otherwise print nothing when a follower redirects, and a way back to the dashboard. It runs before the
// script of the page that calls SwaggerUIBundle. Swashbuckle's own option for curl commands needs eval, which the page's policy forbids.
addEventListener("load", () => {
  const create = window.SwaggerUIBundle;
  const requestInterceptor = (request) => Object.assign(request, { curlOptions: ["-L"] });
  window.SwaggerUIBundle = Object.assign((options) => create({ ...options, requestInterceptor }), create);

  const way = document.createElement("nav");
  const back = Object.assign(document.createElement("a"), { href: "../", textContent: "← Documents and cluster" });
  way.append(back, " Routes with GET also take HEAD, which returns no body. All routes take OPTIONS.");
  document.body.prepend(way);
});
