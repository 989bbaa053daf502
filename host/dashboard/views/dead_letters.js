// The dead letters that have not been replayed or discarded, by cause. A scan reads Kafka, so it runs once
// when the view opens, and again only on request.

import { path, redraw, use } from "../api.js";
import { count, decodedId, moment, plural, quoted } from "../format.js";
import { badge, card, commands, json, loaded, note } from "../parts/blocks.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

const lettersCounted = 100_000;
const causesShown = 50;
const bodiesShown = 10;

let scanNumber = 0;

// Requests each cursor that a reply names, until it has `limit` letters. A letter may be stored twice.
function useScan(target, limit) {
  const fold = ({ letters, causes, next } = { letters: new Map(), causes: new Map(), next: [] }, page) => {
    for (const cause of page.causes ?? []) {
      if (!causes.has(cause.cause)) causes.set(cause.cause, { ...cause, size: 0, from: Infinity, to: 0 });
    }
    for (const letter of page.letters) {
      if (letters.has(letter.identity)) continue;
      letters.set(letter.identity, letter);
      const group = causes.get(letter.cause);
      if (!group) continue;
      group.size += 1;
      group.from = Math.min(group.from, letter.time_ms);
      group.to = Math.max(group.to, letter.time_ms);
    }
    next.push(...page.next);
    return { letters, causes, next, cursor: letters.size < limit ? next.shift() : undefined };
  };
  return use(target, { key: `${scanNumber} ${target}`, everyMs: 0, timeoutMs: 40e3, fold });
}

// Anyone who can write to a dead-letter topic chooses these times.
const when = (ms) => (ms > 0 && ms < 8e15 ? moment(ms) : "an unknown time");

function letterItem({ type, id, kind, time_ms, place, error, headers, body }) {
  const receiver = `${type} ${id}`;
  const header = ({ name, value }) => html`<dt>${name}</dt><dd><code>${JSON.stringify(value)}</code></dd>`;
  return html`<li class="occurrence">
    <p>
      ${id ? html`<a class="message" href=${whyLink(receiver)}>${decodedId(receiver)}</a>` : nothing}
      <span class="detail">${[kind, when(time_ms), place].filter(Boolean).join(" · ")}</span>
    </p>
    <p class="cause">${error}</p>
    ${json(body, `Body at ${place}`)}
    <details><summary>Headers</summary><dl class="facts">${headers.map(header)}</dl></details>
  </li>`;
}

function bodies({ type, cause, size }) {
  const show = ({ letters, cursor }) => {
    const shown = [...letters.values()].slice(0, bodiesShown);
    return html`<ul>${shown.map(letterItem)}</ul>
      ${note(cursor ? "Loading…" : `${count(shown.length)} of ${count(size)} shown.`)}`;
  };
  const target = path`dead-letters/pending/${type}?cause=${cause}&limit=${bodiesShown}`;
  return html`<h3 class="part">Bodies</h3>${loaded(useScan(target, bodiesShown), show)}`;
}

function causeCard(group, route) {
  const { cause, type, message, reason, error, obstacle, size } = group;
  const isOpen = type && route.cause === cause;
  const [from, to] = [group.from, group.to].map(when);
  const action = obstacle
    ? [`They cannot be replayed (${obstacle}). To discard them`, "discard"]
    : ["Fix the cause first. To replay them", `replay --type ${quoted(type)}`];
  const toggle = html`<a href=${link("dead-letters", isOpen ? {} : { cause })}>
    ${isOpen ? "Hide" : "Show"} bodies
  </a>`;
  return card(
    html`${count(size)} × ${message ?? "input"} to ${type ?? "an unknown type"}
      ${badge(reason ?? obstacle, "error")}`,
    html`<p class="message">${error}</p>
      ${note(from === to ? `At ${from}` : `From ${from} to ${to}`)}
      ${commands([
        [
          `${action[0]}, preview with this command, then add --yes`,
          `shoal dead-letters ${action[1]} --cause ${quoted(cause)}`,
        ],
      ])}
      ${isOpen ? bodies(group) : nothing}`,
    type ? toggle : nothing,
  );
}

function summary({ letters, causes, next, cursor }) {
  if (cursor) return `Loading… ${plural(letters.size, "dead letter")} so far.`;
  if (letters.size === 0) return "No dead letters are waiting to be replayed.";
  const total = `${plural(letters.size, "dead letter")} with ${plural(causes.size, "cause")}.`;
  if (next.length === 0 && causes.size <= causesShown) return total;
  return `At least ${total} Run shoal dead-letters list to see them all.`;
}

function scanAgain() {
  scanNumber += 1;
  redraw();
}

export const deadLettersView = {
  render(route) {
    const scan = useScan("dead-letters/pending", lettersCounted);
    const causes = [...(scan.data?.causes.values() ?? [])];
    const largestFirst = causes.sort((left, right) => right.size - left.size);
    return html`<div class="title">
        <h1>Dead letters</h1>
        <p class="lead">
          Failed input in dead-letter topics and shard logs. Recent failures that were not stored are in the
          <a href=${link("timeline", { kind: "dead_letter" })}>timeline</a>.
        </p>
      </div>
      <div class="toolbar">
        ${loaded(scan, (data) => html`<p class="message">${summary(data)}</p>`)}
        <button @click=${scanAgain}>Refresh</button>
      </div>
      ${largestFirst.slice(0, causesShown).map((group) => causeCard(group, route))}`;
  },
};
