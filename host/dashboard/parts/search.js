// The search box, a combobox that leads to the view of one thing. The key / focuses it.

import { redraw } from "../api.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { icon } from "./icons.js";

const suggestionsMax = 8;

let text = "";
let chosen = 0;

addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.ctrlKey || event.metaKey || event.target.matches("input")) return;
  event.preventDefault();
  document.getElementById("search")?.focus();
});

// Returns `[about, kind]` for each thing that the text may mean, the best match first.
function suggestions({ hosts, types, sources }) {
  if (text === "") return [];
  const named = [...hosts.map(({ name }) => [name, "host"]), ...types.map(({ name }) => [name, "type"])];
  const found = named.filter(([name]) => name.toLowerCase().includes(text.toLowerCase()));
  found.sort(([left], [right]) => left.length - right.length);
  if (types.some(({ name }) => text.startsWith(`${name} `))) return [[text, "entity"]];
  const [, owner] = /^(\S+)\/\d+$/.exec(text) ?? [];
  if (sources.some(({ topics }) => topics.includes(owner))) {
    found.push([text, "partition"]);
  } else if (types.some(({ name }) => name === owner)) {
    found.push([text, "shard"]);
  } else if (/^\d+$/.test(text)) {
    found.push(
      ...types.filter(({ shards }) => text < shards).map(({ name }) => [`${name}/${text}`, "shard"]),
    );
  }
  const entities = types.map(({ name }) => [`${name} ${text}`, "entity"]);
  return [...found.slice(0, suggestionsMax - 2), ...entities].slice(0, suggestionsMax);
}

function setText(value) {
  text = value.trim();
  chosen = 0;
  redraw();
}

function close(input) {
  input.value = "";
  setText("");
}

function onKey(event, options) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step && options.length > 0) {
    event.preventDefault();
    chosen = (chosen + step + options.length) % options.length;
    redraw();
  } else if (event.key === "Escape" || (event.key === "Enter" && text !== "")) {
    if (event.key === "Enter") location.hash = whyLink(options[chosen]?.[0] ?? text);
    event.target.blur();
  }
}

export function searchBox(overview) {
  const options = suggestions(overview);
  const option = ([about, kind], index) =>
    html`<li id="option-${index}" role="option" aria-selected=${index === chosen}
      @pointerdown=${() => (location.hash = whyLink(about))}>
      <span>${about}</span><small>${kind}</small>
    </li>`;
  return html`<div class="search" role="search">
    ${icon("search")}
    <input id="search" role="combobox" aria-label="Find a host, shard, partition or entity" autocomplete="off"
      placeholder="Host, shard, partition or id" spellcheck="false" autocapitalize="off" aria-keyshortcuts="/"
      aria-controls="suggestions" aria-expanded=${options.length > 0}
      aria-activedescendant=${options[chosen] ? `option-${chosen}` : nothing}
      @input=${({ target }) => setText(target.value)} @blur=${({ target }) => close(target)}
      @keydown=${(event) => onKey(event, options)} />
    <kbd aria-hidden="true">/</kbd>
    <ul id="suggestions" role="listbox" aria-label="Suggestions" ?hidden=${options.length === 0}>
      ${options.map(option)}
    </ul>
  </div>`;
}
