// The entry point: the frame of the page, and the choice of the view.

import { hasToken, isDenied, redraw, setToken, start, updatedAt } from "./api.js";
import { useOverview } from "./cluster.js";
import { duration, time } from "./format.js";
import { icon } from "./parts/icons.js";
import { searchBox } from "./parts/search.js";
import { currentRoute, link } from "./route.js";
import { html, nothing, render } from "./vendor/lit-html.js";
import { applicationView } from "./views/application.js";
import { deadLettersView } from "./views/dead_letters.js";
import { modulesView } from "./views/modules.js";
import { overviewView } from "./views/overview.js";
import { signInView } from "./views/sign_in.js";
import { timelineView } from "./views/timeline.js";
import { watchView } from "./views/watch.js";
import { whyView } from "./views/why.js";

const views = new Map([
  ["", { title: "Overview", ...overviewView }],
  ["why", { title: "Issues", ...whyView }],
  ["dead-letters", { title: "Dead letters", ...deadLettersView }],
  ["application", { title: "Application", ...applicationView }],
  ["modules", { title: "Modules", ...modulesView }],
  ["timeline", { title: "Timeline", ...timelineView }],
  ["watch", watchView],
]);

const issueCount = (overview) => overview.issues.length + overview.issues_omitted;

function navigation(route, overview) {
  const issues = issueCount(overview);
  const listed = [...views].filter(([, { title }]) => title);
  return html`<nav aria-label="Views">
    ${listed.map(
      ([name, { title }]) =>
        html`<a href=${link(name)} aria-current=${name === route.view && !route.about ? "page" : nothing}>
          ${title}${name === "why" && issues > 0 ? html`<span class="counter">${issues}</span>` : nothing}
        </a>`,
    )}
  </nav>`;
}

function staleNotice({ data, error, receivedAt }) {
  if (!error || isDenied(error)) return nothing;
  const advice = "Trying again. Any other host of the cluster serves this page too.";
  if (!data)
    return html`<p class="stale">${icon("error")}<span>No figures: ${error.message}. ${advice}</span></p>`;
  return html`<p class="stale">
    ${icon("error")}<span>
      <strong role="alert">${data.host} does not answer.</strong>
      These figures are ${duration(Math.round((Date.now() - receivedAt) / 1e3) * 1e3)} old, from
      ${time(receivedAt)}. ${advice}
    </span>
  </p>`;
}

const footer = ({ data, receivedAt }) =>
  html`<footer>Served by ${data.host} · updated at ${time(updatedAt(receivedAt))}</footer>`;

function page() {
  const route = currentRoute();
  if (!views.has(route.view)) route.view = "";
  const view = views.get(route.view);
  const resource = useOverview(view.overviewOptions?.(route));
  const overview = isDenied(resource.error) ? null : resource.data;
  const name = overview?.cluster ?? overview?.host;
  const issues = overview && issueCount(overview) > 0 ? `(${issueCount(overview)}) ` : "";
  document.title = issues + [route.about || view.title, name, "Shoal"].filter(Boolean).join(" · ");

  let content = html`<h1 class="placeholder">Loading…</h1>`;
  if (isDenied(resource.error)) content = signInView(resource.error);
  else if (overview) content = view.render(route, overview, resource);
  return html`<header>
      <div class="bar">
        <a class="brand" href=${link("")}><img src="icon.svg" alt="" width="26" height="26" />Shoal</a>
        ${overview ? [html`<span class="cluster">${name}</span>`, navigation(route, overview)] : nothing}
        ${overview ? searchBox(overview) : nothing}
        ${overview && hasToken() ? html`<button @click=${() => setToken(null)}>Sign out</button>` : nothing}
      </div>
      ${staleNotice(resource)}
    </header>
    <main tabindex="-1" class=${overview && resource.error ? "outdated" : ""}>${content}</main>
    ${overview ? footer(resource) : nothing}`;
}

// The focus moves to the top of a new view, but keeps its place if only an option changes.
addEventListener("hashchange", ({ oldURL, newURL }) => {
  const subject = (url) => new URL(url).hash.replace(/[?&](by|kind|cause|prefix|where|order)=.*/, "");
  redraw();
  if (subject(oldURL) === subject(newURL)) return;
  document.querySelector("main").focus({ preventScroll: true });
  scrollTo(0, 0);
});

if (!location.hash) history.replaceState(null, "", link(""));
start(() => render(page(), document.body));
