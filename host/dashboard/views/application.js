// The application: which revision each member runs, and the revisions with their differences and authors.

import { use } from "../api.js";
import { moment } from "../format.js";
import { badge, card, commands, loaded, note, table } from "../parts/blocks.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

const slowly = { everyMs: 4000 };
const actions = { add: ["added", "ok"], change: ["changed", "accent"], remove: ["removed", "error"] };

function keyLine(action, { key, from, to }) {
  const values = action === "change" ? `${from ?? "not set"} → ${to ?? "not set"}` : (to ?? from);
  return html`<div><code>${key}: ${values}</code></div>`;
}

const changeList = (changes) =>
  html`<dl class="facts changes">
    ${changes.map(
      ({ action, kind, name, keys }) =>
        html`<dt>${badge(...actions[action])} ${kind} <strong>${name}</strong></dt>
          <dd>${keys.map((key) => keyLine(action, key))}</dd>`,
    )}
  </dl>`;

function stateCard({ phase, newest_revision, members, drift, cluster_version }) {
  const row = ({ name, reachable, release, revision, waits_for }) => [
    html`<a href=${whyLink(name)}>${name}</a>`,
    reachable ? revision : badge("unreachable", "error"),
    release,
    waits_for,
  ];
  // The members that are behind come first, so that they are visible in a large cluster.
  const sorted = members.toSorted((one, other) => one.revision - other.revision);
  const driftPart = [html`<h3 class="part">Drift from the hosts' file</h3>`, changeList(drift)];
  const content = [
    table("Members", ["Host", "Revision", "Shoal", "Waits for"], sorted.map(row)),
    note(`Cluster version ${cluster_version} is active.`),
  ];
  if (drift.length > 0) content.push(driftPart);
  return card(`Revision ${newest_revision}`, content, badge(phase, phase === "converged" ? "ok" : "accent"));
}

function revisionEntry({ number, unix_ms, author, note: text, consents, changes }) {
  const allowed = consents.join(", ");
  const details = [moment(unix_ms), author && `by ${author}`, allowed && `allowing ${allowed}`];
  return html`<li class="revision">
    <h3>Revision ${number} <span class="detail">${details.filter(Boolean).join(" · ")}</span></h3>
    ${text ? note(text) : nothing} ${changes.length > 0 ? changeList(changes) : nothing}
  </li>`;
}

function nextSteps({ newest_revision }) {
  const steps = [["See what a file would change", "shoal apply FILE"]];
  if (newest_revision > 0) steps.push(["Print the newest revision as a file", "shoal app show --document"]);
  if (newest_revision > 1) steps.push(["See what going back would change", "shoal app rollback"]);
  return card("Commands", commands(steps));
}

export const applicationView = {
  render() {
    const showHistory = ({ revisions }) => html`<ol>${revisions.map(revisionEntry)}</ol>`;
    const show = (application) => {
      const isEmpty = application.phase === "none";
      return html`<div class="split">
          ${isEmpty ? card("No application", note("Nothing has been applied yet.")) : stateCard(application)}
          ${nextSteps(application)}
        </div>
        ${isEmpty ? nothing : card("History", loaded(use("application/history", slowly), showHistory))}`;
    };
    return html`<div class="title">
        <h1>Application</h1>
        <p class="lead">The cluster's modules, types, sources and sinks. Each change is a revision.</p>
      </div>
      ${loaded(use("application", slowly), show)}`;
  },
};
