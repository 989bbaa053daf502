// The table of a type's entities and their states, a page at a time. The URL holds the query: an id
// prefix, conditions that are joined by "and", and the field to order by, after a minus sign if descending.

import { path, redraw, use } from "../api.js";
import { count, decodedId, plural } from "../format.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { card, loaded, note, table } from "./blocks.js";

const pageSize = 20;
const fieldsMax = 12;
const valueLengthMax = 40;

let cursors = []; // where each page begins, from the second to the current one
let readNumber = 0;
let countNumber = 0; // a count may scan the type, so it is made only on request

addEventListener("hashchange", () => ([cursors, countNumber] = [[], 0]));

function turnTo(pages) {
  if (pages === cursors) countNumber = 0; // a refresh
  cursors = pages;
  readNumber += 1;
  redraw();
}

// The word "and" within a JSON string is part of the value.
const conditionsOf = (where) =>
  (where.match(/(?:"(?:[^"\\]|\\.)*"|(?!\s+and\s).)+|\s+and\s+/gs) ?? []).filter((_, at) => at % 2 === 0);

function useListing(type, { prefix, where }, { key, fold, query }) {
  const conditions = conditionsOf(where.trim()).map((condition) => path`where=${condition}`);
  const target = path`listing/${type}` + (conditions.length > 0 ? `?${conditions.join("&")}` : "");
  return use(target, {
    key: JSON.stringify([target, prefix, ...key]),
    everyMs: 0,
    timeoutMs: 40e3,
    fold,
    query: (data) => ({ prefix, ...query(data) }),
  });
}

// A reply may be short, so a page may take many requests.
function useIds(type, search) {
  const start = { ids: [], cursor: cursors.at(-1) };
  const order = { order: search.order.replace(/^-/, ""), descending: search.order.startsWith("-") };
  const query = ({ ids, cursor } = start) => ({ ...order, cursor, limit: pageSize - ids.length });
  const fold = ({ ids: earlier } = start, lines) => {
    const { next, percent, index } = lines.pop();
    const ids = [...earlier, ...lines.map(({ id }) => id)];
    return { ids, next, percent, index, cursor: ids.length < pageSize ? next : null };
  };
  return useListing(type, search, { key: [readNumber, order, start.cursor], fold, query });
}

function counted(type, search) {
  const query = (data) => ({ count: true, cursor: data?.cursor });
  const fold = (sum = { entities: 0, errors: 0 }, lines) => {
    const { next, entities, errors } = lines.pop();
    return { cursor: next, entities: sum.entities + entities, errors: sum.errors + errors };
  };
  return loaded(useListing(type, search, { key: ["count", countNumber], fold, query }), (sum) => {
    if (sum.cursor) return note(`Loading… ${count(sum.entities)} counted so far.`);
    const unreadable = sum.errors > 0 ? `, and ${plural(sum.errors, "state")} that cannot be read` : "";
    return note(`${plural(sum.entities, "entity", "entities")} in all${unreadable}.`);
  });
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

function states(type, ids, search) {
  const replies = ids.map((id) => useState(type, id));
  const rows = replies.map(({ data }) => fieldsOf(data?.state));
  const allNames = [...new Set(rows.flatMap((fields) => [...fields.keys()]))];
  const names = allNames.slice(0, fieldsMax);
  const heading = (name) => (rows.some((fields) => isNumber(fields.get(name))) ? `${name} ` : name);
  const row = (id, index) => [
    html`<a href=${whyLink(`${type} ${id}`)}>${decodedId(id)}</a>${loaded(replies[index], () => "")}`,
    ...names.map((name) => brief(rows[index].get(name))),
  ];
  const title = (text, column) => {
    const name = names[column - 1];
    const isScalar = (value = null) => value === null || typeof value !== "object" || isNumber(value);
    if (column === 0 || !rows.every((fields) => isScalar(fields.get(name)))) return text;
    const href = link("why", { about: type, ...search, order: search.order === name ? `-${name}` : name });
    const arrow = search.order === name ? " ↑" : search.order === `-${name}` ? " ↓" : "";
    return html`<a href=${href} title="Order by this field">${name}${arrow}</a>`;
  };
  return [
    table("Entities", ["Id", ...names.map(heading)], ids.map(row), title),
    allNames.length > fieldsMax ? note(`An entity's view has all ${allNames.length} fields.`) : "",
  ];
}

const input = (name, label, value) =>
  html`<input name=${name} type="search" aria-label=${label} placeholder=${label} .value=${value}
    autocomplete="off" autocapitalize="off" spellcheck="false" />`;

export function entityTable(type, { prefix = "", where = "", order = "" }) {
  const search = { prefix, where, order };
  const listing = useIds(type, search);
  const show = ({ ids, cursor, percent, index }) => {
    if (cursor) return note(`Loading… ${percent} % of the entities have been searched.`);
    const origin = note(index ? `From the index on ${index}.` : "From a scan, without an index.");
    if (ids.length > 0) return [states(type, ids, search), where || order ? origin : nothing];
    if (cursors.length > 0) return note("There are no more entities.");
    if (where) return note("No entity matches.");
    return note(prefix ? `No id begins with ${prefix}.` : "It has no entities.");
  };
  const submit = (event) => {
    event.preventDefault();
    location.hash = link("why", { about: type, ...Object.fromEntries(new FormData(event.target)) });
    countNumber = 0;
    turnTo([]);
  };
  const recount = () => {
    countNumber += 1;
    redraw();
  };
  // A disabled button would lose the keyboard's focus while a page loads.
  const button = (text, pages) =>
    html`<button type="button" aria-disabled=${!pages}
      @click=${() => pages && turnTo(pages)}>${text}</button>`;
  const next = !listing.data?.cursor && listing.data?.next;
  return card(
    "Entities",
    html`<div class="states">
      ${countNumber > 0 ? counted(type, search) : nothing} ${loaded(listing, show)}
    </div>`,
    html`<form class="pager" @submit=${submit}>
      ${input("prefix", "Id prefix", prefix)} ${input("where", "Where, as in a=x and b.c>=15", where)}
      ${input("order", "Order by", order)}
      <button>Search</button> <button type="button" @click=${recount}>Count</button>
      ${button("Refresh", cursors)}
      <span>
        ${button("Previous", cursors.length > 0 && cursors.slice(0, -1))}
        <span class="detail" role="status">Page ${cursors.length + 1}</span>
        ${button("Next", next && [...cursors, next])}
      </span>
    </form>`,
  );
}
