// The live view of one entity: its turns as they run, newest first, beside its state.

import { isDenied, path, redraw, use } from "../api.js";
import { decodedId, entityWords, idSegment, latency, plural, time } from "../format.js";
import { badge, card, commands, json, loaded, note } from "../parts/blocks.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

const entriesKept = 200;
// Each poll is a line in the audit log, so an idle entity is polled less often.
const busyEveryMs = 250;
const idleEveryMs = 1000;
// Describing a state occupies the entity's lane, so a large one is read less often: at 100 kB a second.
const stateMsPerByte = 0.01;

const code = (value) => (value === undefined ? nothing : html`<code>${JSON.stringify(value)}</code>`);
const gap = (text) => html`<li class="occurrence gap">${text}</li>`;
const dropped = (turns) => (turns > 0 ? [gap(`${plural(turns, "turn")} not shown`)] : []);

// `address` is TYPE/ID, or the name of something that is not an entity.
function party(address) {
  const about = address.replace("/", " ");
  return address.includes("/") ? html`<a href=${whyLink(about)}>${decodedId(about)}</a>` : address;
}

function changeRow({ field, before, after }) {
  const side = (value) => (value === undefined ? "(none)" : code(value));
  return html`<dt><code>${field || "value"}</code></dt><dd>${side(before)} → ${side(after)}</dd>`;
}

const effectRow = ({ kind, name, to, key, delay_ms, body }) =>
  html`<dt>${kind.replace("_", " ")}</dt>
    <dd>
      ${name} ${to && ["to ", party(to)]} ${key && `key ${decodedId(key)}`}
      ${delay_ms === undefined ? nothing : `in ${delay_ms} ms`} ${code(body)}
    </dd>`;

function turnItem(turn) {
  const { record, sender, outcome } = turn;
  const origin = record
    ? `${record.topic}/${record.partition} offset ${record.offset}`
    : sender && party(sender);
  const took = turn.duration_ns > 0 ? ` · ${latency(Math.ceil(turn.duration_ns / 1e3))}` : "";
  return html`<li class="occurrence">
    <p>
      ${badge(turn.kind.replace("_", " "))} <span class="message">${turn.name}</span>
      <span class="detail">${time(turn.time_ms)}${origin && [" · from ", origin]}${took}</span>
    </p>
    ${outcome === "ok" ? nothing : html`<p>${badge(outcome, "error")} ${turn.error}</p>`}
    <dl class="facts">
      ${turn.body === undefined ? nothing : html`<dt>body</dt><dd>${code(turn.body)}</dd>`}
      ${turn.changes.map(changeRow)} ${turn.effects.map(effectRow)}
    </dl>
    ${turn.notes.map(note)}
  </li>`;
}

// `paused` holds the entries that were shown when the user paused.
function fold({ entries = [], host, paused } = {}, page) {
  const cause = page.host === host ? "The watch was interrupted" : `Moved from ${host} to ${page.host}`;
  const added = [
    ...(page.interrupted ? [gap(`${cause}, and turns may be missing`)] : []),
    ...page.turns.flatMap((turn) => [...dropped(turn.dropped_before), turnItem(turn)]),
    ...dropped(page.dropped_after),
  ];
  const latest = [...added.reverse(), ...entries].slice(0, entriesKept);
  return { entries: latest, host: page.host, cursor: page.cursor, paused, isBusy: added.length > 0 };
}

function turnsCard(entity) {
  const turns = use(`${entity}/turns`, { everyMs: idleEveryMs, fold });
  if (turns.data?.isBusy) turns.everyMs = busyEveryMs;
  if (!turns.data || isDenied(turns.error)) return card("Turns", loaded(turns));
  const { entries, host, paused } = turns.data;
  const toggle = () => {
    turns.data.paused = paused ? undefined : entries;
    redraw();
  };
  const status = paused
    ? "Paused."
    : `Watching on ${host}. ${entries.length ? "Newest first" : "No turn yet"}.`;
  return card(
    "Turns",
    html`${note(turns.error ? `Trying again: ${turns.error.message}.` : status)}
      <ol>${paused ?? entries}</ol>`,
    html`<button @click=${toggle}>${paused ? "Resume" : "Pause"}</button>`,
  );
}

function stateCard(entity) {
  const resource = use(entity);
  resource.everyMs += (resource.bytes ?? 0) * stateMsPerByte;
  return card(
    "State",
    loaded(resource, ({ state }) => json(state, "State as JSON")),
  );
}

export const watchView = {
  render({ about }) {
    const [, type, id] = /^(\w[\w.-]*) (.+)$/s.exec(about) ?? [];
    if (!id) return html`<h1 class="placeholder">Search for an entity, then choose “Watch live”.</h1>`;
    const entity = path`entities/${type}/` + idSegment(id);
    const isAddressable = ![".", ".."].includes(decodedId(id));
    const inTerminal = ["Watch it in a terminal", `shoal entity watch ${entityWords(type, id)}`];
    return html`<div class="title">
        <p class="kind">live</p>
        <h1><a href=${whyLink(about)}>${decodedId(about)}</a></h1>
      </div>
      <div class="split">
        ${isAddressable ? turnsCard(entity) : note("A browser cannot put this id into a URL.")}
        <div class="stack">
          ${isAddressable ? stateCard(entity) : nothing} ${card("Commands", commands([inTerminal]))}
        </div>
      </div>`;
  },
};
