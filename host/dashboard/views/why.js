// The view of one thing, or of the cluster's issues: its "why", and then what else is known about it.

import { path, use } from "../api.js";
import { count, decodedId, duration, entityWords, idSegment, moment, quoted, work } from "../format.js";
import { badge, card, commands, json, loaded, note, table } from "../parts/blocks.js";
import { entityTable } from "../parts/entity_table.js";
import { eventTimeCard } from "../parts/event_time.js";
import { eventList } from "../parts/events.js";
import { icon } from "../parts/icons.js";
import { fullIssue, notFoundItem, pausedItem, unansweredItem } from "../parts/issues.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

const historyRead = 2000;
const historyShown = 10;
const eventsShown = 12;
const once = { everyMs: Infinity };

const linkTo = (about, text = about) => (about ? html`<a href=${whyLink(about)}>${text}</a>` : "–");

function movesCard(explanation, overview) {
  if (!overview.cluster) return nothing;
  const row = (move) => [
    move.decided_at_ms ? moment(move.decided_at_ms) : "–",
    linkTo(move.from),
    linkTo(move.to),
    move.reason ?? (move.cause === "first" ? "first allocation" : move.cause),
    move.opened_at_ms && move.decided_at_ms
      ? duration(Math.max(move.opened_at_ms - move.decided_at_ms, 0))
      : "–",
  ];
  const show = ({ moves }) =>
    moves.length === 0
      ? note("The coordinator has seen no move of this shard.")
      : table("Moves", ["Time", "From", "To", "Reason", "Took "], moves.map(row).reverse());
  return card("Moves", loaded(use(explanation), show));
}

function eventsCard(name) {
  const show = ({ events }) => {
    const own = events.filter(
      ({ about, message }) => about?.split(/[ /]/)[0] === name || message.split(" ").includes(name),
    );
    return own.length > 0 ? eventList(own.slice(0, eventsShown)) : note("Nothing has happened recently.");
  };
  return card("Recent events", loaded(use("timeline", { everyMs: 5000 }), show));
}

function historyCard(entity) {
  const record = (one) =>
    html`<details>
      <summary>
        <span>#${one.sequence}</span><span>${one.time_ms ? moment(one.time_ms) : "–"}</span>
        <span>${badge(one.kind)}</span><span>version ${one.module_version}</span>
      </summary>
      ${json(one, `Record ${one.sequence}`)}
    </details>`;
  const show = ({ records, next }) => [
    records.slice(-historyShown).reverse().map(record),
    next ? note("The log has newer records. The command for the history lists them all.") : nothing,
  ];
  return card("History", loaded(use(`${entity}/history?limit=${historyRead}`, once), show));
}

function hostDetails(name, overview) {
  const row = (shard) => [
    linkTo(`${shard.type}/${shard.shard}`),
    shard.state === "open" ? shard.state : badge(shard.state, "warning"),
    ...[duration(shard.lag_ms), count(shard.lag), work(shard.work_us), count(shard.entities)].map((text) =>
      shard.state === "open" ? text : "–",
    ),
  ];
  // Small differences do not count, so that the rows of a healthy host keep their places.
  const lateness = ({ lag_ms }) => Math.floor(lag_ms / 2000);
  const worstFirst = overview.shards.toSorted((left, right) => lateness(right) - lateness(left));
  const shards = table(
    "Shards",
    ["Shard", "State", "Lag ", "Backlog ", "Work ", "Entities "],
    worstFirst.map(row),
  );
  return {
    cards: [card("Shards", worstFirst.length ? shards : note("It has no shards.")), eventsCard(name)],
    actions: overview.cluster
      ? [["Move its shards away and stop it", `shoal cluster leave ${quoted(name)}`]]
      : [],
  };
}

function typeDetails(type, route) {
  return {
    cards: [entityTable(type, route), eventsCard(type)],
    actions: [
      ["List its shards", `shoal shard list ${quoted(type)}`],
      ["List all states and rows", `shoal entity list ${quoted(type)} --states`],
    ],
  };
}

function shardDetails(shard, overview) {
  const [type, number] = shard?.split(/[/ ]/) ?? [];
  if (!number || !overview.cluster) return {};
  return {
    cards: [movesCard(path`shards/${type}/${number}`, overview)],
    actions: [["Move the shard to another host", `shoal shard move ${quoted(type)} ${quoted(number)} HOST`]],
  };
}

function entityDetails(about, overview) {
  const [, type, id] = /^(\S+) (.*)$/s.exec(about);
  const entity = path`entities/${type}/` + idSegment(id);
  return {
    cards: [
      card(
        "State",
        loaded(use(entity), ({ state }) => json(state, "State as JSON")),
        html`<a class="more" href=${link("watch", { about })}>Watch live</a>`,
      ),
      historyCard(entity),
      movesCard(`${entity}/shard`, overview),
    ],
    actions: [["Show its whole history", `shoal entity history ${entityWords(type, id)}`]],
  };
}

function details({ kind, about, facts }, route, overview) {
  if (kind === "host") return hostDetails(about, overview);
  if (kind === "type") return typeDetails(about, route);
  if (kind === "shard") return shardDetails(about, overview);
  if (kind === "partition") return shardDetails(facts.find(({ name }) => name === "shard")?.value, overview);
  return kind === "entity" ? entityDetails(about, overview) : {};
}

// Facts are prose. Their hosts, shards and partitions become links, and their times local.
function factList(why, { hosts }) {
  const names = new Set(hosts.map(({ name }) => name));
  const word = (text) => {
    if (/^\d{4}-\S+T\S+Z$/.test(text) && Date.parse(text)) return moment(Date.parse(text));
    return text !== why.about && (names.has(text) || /^[\w.-]+\/\d+$/.test(text)) ? linkTo(text) : text;
  };
  const linked = (text) => text.split(/([ ,])/).map(word);
  const fact = ({ name, value }) => html`<dt>${linked(name)}</dt><dd>${linked(value)}</dd>`;
  return html`<div class="scroll" role="region" aria-label="Facts" tabindex="0">
    <dl class="facts">${why.facts.map(fact)}</dl>
  </div>`;
}

const title = (kind, name, summary) =>
  html`<div class="title">
    <p class="kind">${kind}</p>
    <h1>${name}</h1>
    ${summary ? html`<p class="lead">${summary}</p>` : nothing}
  </div>`;

function explanation(why, route, overview) {
  const { cards = [], actions = [] } = details(why, route, overview);
  const isCluster = why.kind === "cluster";
  const [, type, id] = /^(\S+) (.*)$/s.exec(why.about) ?? [];
  const words = why.kind === "entity" ? entityWords(type, id) : quoted(why.about);
  const again = ["Ask the same in a terminal", isCluster ? "shoal why" : `shoal why ${words}`];
  const items = [
    why.found === false ? notFoundItem(why.about, overview.types) : nothing,
    ...why.issues.map(fullIssue),
    unansweredItem(why.unanswered),
    pausedItem(why.paused_sources ?? []),
  ].filter((item) => item !== nothing);
  const allClear = html`<li class="issue ok">${icon("ok")}<p class="message">No issues</p></li>`;
  return html`${title(why.kind, isCluster ? "Issues" : decodedId(why.about))}
    <div class="split">
      <div class="stack">
        <ul class="card issues" aria-label="Issues">${items.length > 0 ? items : allClear}</ul>
        ${eventTimeCard(why.event_time)} ${cards}
      </div>
      <div class="stack">
        ${why.facts.length > 0 ? card("Facts", factList(why, overview)) : nothing}
        ${card("Commands", commands([again, ...actions]))}
      </div>
    </div>`;
}

export const whyView = {
  overviewOptions: ({ about }) => ({ host: /[ /]/.test(about) ? undefined : about }),

  render(route, overview) {
    const { about } = route;
    const why = use(about ? path`why?about=${about}` : "why");
    if (why.error?.status === 404) return title("Not found", about, why.error.message);
    if (why.data) return explanation(why.data, route, overview);
    return title("Why", about ?? "Issues", why.error?.message ?? "Loading…");
  },
};
