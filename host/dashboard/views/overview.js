// The overview: what is wrong, the totals, the pipeline, and the map of hosts and shards.

import { useSeries } from "../cluster.js";
import { count, duration, latency, plural, rate } from "../format.js";
import { card, note, switcher } from "../parts/blocks.js";
import "../parts/chart.js";
import { eventTimeCard } from "../parts/event_time.js";
import { icon } from "../parts/icons.js";
import { briefIssue, pausedText, unansweredItem } from "../parts/issues.js";
import { pipeline } from "../parts/pipeline.js";
import { pointedHost, shardMap } from "../parts/shard_map.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

const issuesMax = 3;
const measures = new Map([
  ["lag", "Lag"],
  ["work", "Work"],
  ["entities", "Entities"],
]);

const measureOf = (route) => (measures.has(route.by) ? route.by : "lag");

// Returns `[tone, title, link to the cause]`. The title has no measurements, so that it is steady.
function verdict({ issues, issues_omitted, unanswered, sources, rejecting }) {
  const paused = sources.filter(({ state }) => state === "paused").map(({ name }) => name);
  const issueCount = issues.length + issues_omitted;
  const troubles = [
    issueCount > 0 && plural(issueCount, "issue"),
    issueCount === 0 && unanswered.length > 0 && `No reply from ${plural(unanswered.length, "host")}`,
    paused.length > 0 && pausedText(paused),
  ].filter(Boolean);
  if (troubles.length > 0) return [issues[0]?.severity ?? "warning", troubles.join(" · "), whyLink()];
  if (rejecting) return ["warning", "Rejecting some input", link("timeline", { kind: "dead_letter" })];
  return ["ok", "No issues"];
}

function headline(overview, isStale) {
  const { hosts, types } = overview;
  const sum = (name) => types.reduce((total, type) => total + type[name], 0);
  const [tone, title, href] = isStale ? ["warning", "No current figures"] : verdict(overview);
  const answering = hosts.filter((host) => host.busy_percent !== null).length;
  return html`<div class="headline">
    <h1>${icon(tone)}${href ? html`<a class="more" href=${href}>${title}</a>` : title}</h1>
    <ul class="summary">
      <li><strong>${answering} of ${hosts.length}</strong> hosts</li>
      <li><strong>${count(sum("shards"))}</strong> shards</li>
      <li><strong>${count(sum("entities"))}</strong> active entities</li>
    </ul>
  </div>`;
}

function worstIssues({ issues, issues_omitted, unanswered }) {
  if (issues.length + unanswered.length === 0) return nothing;
  const more = Math.max(issues.length - issuesMax, 0) + issues_omitted;
  return html`<ul class="card issues" aria-label="Issues">
    ${issues.slice(0, issuesMax).map(briefIssue)} ${unansweredItem(unanswered)}
    ${more > 0 ? html`<li class="rest"><a href=${whyLink()}>${plural(more, "more issue")}</a></li>` : nothing}
  </ul>`;
}

function totals({ totals: now, sources }) {
  const chart = (title, name, format, floor, detail) =>
    html`<total-chart class="card" .total=${{ title, series: useSeries(name), format, floor, detail }}>
    </total-chart>`;
  if (sources.length === 0) {
    return [
      chart("Messages", "messages", rate, 1, "tells and asks"),
      chart("Dead letters", "dead_letters", rate, 1, "rejected messages"),
    ];
  }
  return [
    chart("Records in", "records_in", rate, 1, rate(now.dead_letters, "dead letters")),
    chart("Records done", "records_done", rate, 1, rate(now.messages, "messages")),
    chart("Lag", "lag_ms", duration, 10e3, plural(now.lag, "record")),
    chart("Latency, p99", "p99_us", (us) => (us ? latency(us) : "–"), 100, "on the slowest host"),
  ];
}

export const overviewView = {
  overviewOptions: (route) => ({ by: measureOf(route), host: pointedHost() }),

  render(route, overview, { loadedTarget, error }) {
    // The figures may still be those of the previous options.
    const loaded = new URLSearchParams(loadedTarget.split("?")[1]);
    const choices = [...measures].map(([by, text]) => [text, link("", { by }), by === measureOf(route)]);
    const isEmpty = overview.types.length + overview.sources.length === 0;
    return html`${headline(overview, error)} ${worstIssues(overview)}
      <div class="totals">${totals(overview)}</div>
      ${card("Pipeline", isEmpty ? note("No module with an entity type is loaded.") : pipeline(overview))}
      ${eventTimeCard(overview.event_time)}
      ${card(
        "Hosts and shards",
        shardMap(overview, loaded.get("by"), loaded.get("host")),
        switcher("What the cells show", choices),
      )}`;
  },
};
