// The table of a type's entities and their states, a page at a time. The URL holds the id prefix.

import { path, redraw, use } from "../api.js";
import { decodedId } from "../format.js";
import { link, whyLink } from "../route.js";
import { html } from "../vendor/lit-html.js";
import { card, loaded, note, table } from "./blocks.js";

const pageSize = 20;
const fieldsMax = 12;
const valueLengthMax = 40;

let cursors = []; // where each page begins, from the second to the current one
let readNumber = 0;

addEventListener("hashchange", () => (cursors = []));

function turnTo(pages) {
  cursors = pages;
  readNumber += 1;
  redraw();
}

// A reply covers at most one shard, so a page may take many requests.
function useIds(type, prefix) {
  const start = { ids: [], cursor: cursors.at(-1) };
  const query = ({ ids, cursor } = start) => ({ prefix, cursor, limit: pageSize - ids.length });
  const fold = ({ ids: earlier } = start, lines) => {
    const { next, percent } = lines.pop();
    const ids = [...earlier, ...lines.map(({ id }) => id)];
    return { ids, next, percent, cursor: ids.length < pageSize ? next : null };
  };
  const key = JSON.stringify([readNumber, type, prefix, start.cursor]);
  return use(path`listing/${type}`, { key, everyMs: 0, timeoutMs: 40e3, fold, query });
}

// The listing has percent-encoded the id.
function useState(type, id) {
  const target = path`entities/${type}/` + id;
  return use(target, { key: `${readNumber} ${target}`, everyMs: Infinity });
}

const isNumber = (value) => typeof value === "number" || JSON.isRawJSON?.(value);

// A state that is not a JSON object has one column.
function fieldsOf(state = null) {
  const isObject = typeof state === "object" && !Array.isArray(state) && !isNumber(state);
  return new Map(Object.entries(isObject ? (state ?? {}) : { state }));
}

function brief(value = null) {
  if (value === null) return "–";
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text;
}

function states(type, ids) {
  const replies = ids.map((id) => useState(type, id));
  const rows = replies.map(({ data }) => fieldsOf(data?.state));
  const allNames = [...new Set(rows.flatMap((fields) => [...fields.keys()]))];
  const names = allNames.slice(0, fieldsMax);
  const heading = (name) => (rows.some((fields) => isNumber(fields.get(name))) ? `${name} ` : name);
  const row = (id, index) => [
    html`<a href=${whyLink(`${type} ${id}`)}>${decodedId(id)}</a>${loaded(replies[index], () => "")}`,
    ...names.map((name) => brief(rows[index].get(name))),
  ];
  return [
    table("Entities", ["Id", ...names.map(heading)], ids.map(row)),
    allNames.length > fieldsMax ? note(`An entity's view has all ${allNames.length} fields.`) : "",
  ];
}

export function entityTable(type, prefix = "") {
  const listing = useIds(type, prefix);
  const show = ({ ids, cursor, percent }) => {
    if (cursor) return note(`Loading… ${percent} % of the ids have been searched.`);
    if (ids.length > 0) return states(type, ids);
    if (cursors.length > 0) return note("There are no more entities.");
    return note(prefix ? `No id begins with ${prefix}.` : "It has no entities.");
  };
  const search = (event) => {
    event.preventDefault();
    location.hash = link("why", { about: type, prefix: event.target.elements.prefix.value });
    turnTo([]);
  };
  // A disabled button would lose the keyboard's focus while a page loads.
  const button = (text, pages) =>
    html`<button type="button" aria-disabled=${!pages}
      @click=${() => pages && turnTo(pages)}>${text}</button>`;
  const next = !listing.data?.cursor && listing.data?.next;
  return card(
    "Entities",
    html`<div class="states">${loaded(listing, show)}</div>`,
    html`<form class="pager" @submit=${search}>
      <input name="prefix" type="search" aria-label="Id prefix" placeholder="Id prefix" .value=${prefix}
        autocomplete="off" autocapitalize="off" spellcheck="false" />
      <button>Search</button> ${button("Refresh", cursors)}
      <span>
        ${button("Previous", cursors.length > 0 && cursors.slice(0, -1))}
        <span class="detail" role="status">Page ${cursors.length + 1}</span>
        ${button("Next", next && [...cursors, next])}
      </span>
    </form>`,
  );
}
