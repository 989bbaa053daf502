// The map of the cluster: a row for each host, and a cell for each shard. A cell's level is both its colour
// and the height of its bar. In a small cluster, each cell is a link with the shard's type and number. The
// row under the pointer is requested in detail, for the tooltip that names and measures any shard.

import { redraw } from "../api.js";
import { count, duration, plural, rate, work } from "../format.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { badge, meter } from "./blocks.js";

const states = { o: "opening", m: "moving", "?": "unknown", u: "homeless" };
const levelFormats = { lag: duration, work, entities: count };
const homelessCellsMax = 400;
const hostRowsMax = 16; // more hosts are shown as tiles
const columns = html`<p class="columns" aria-hidden="true">
  <span>Host</span><span>Shards</span><span>Turns and load</span>
</p>`;

let pointed = null; // {host, index, x, y}

export const pointedHost = () => pointed?.host;

const cellClass = (symbol) => states[symbol] ?? `level-${symbol}`;
const cell = (symbol) => html`<i class=${symbol === " " ? "gap" : cellClass(symbol)}></i>`;

function point(event, host) {
  const row = event.currentTarget;
  const target = event.target.closest("a")?.firstElementChild ?? event.target;
  const index = [...row.querySelectorAll("i:not(.gap)")].indexOf(target);
  const { x, y, width } = target.getBoundingClientRect();
  if (index >= 0) pointed = { host, index, x: x + width / 2, y };
  redraw();
}

function leave() {
  pointed = null;
  redraw();
}

addEventListener("hashchange", () => (pointed = null));
addEventListener("scroll", () => pointed && leave());

function summary(cells) {
  const counts = Object.entries(states).map(([symbol, state]) => [cells.split(symbol).length - 1, state]);
  const unusual = counts.filter(([number]) => number > 0).map((entry) => entry.join(" "));
  return [plural(cells.replaceAll(" ", "").length, "shard"), ...unusual].join(", ");
}

function namedCells({ name, cells, cell_names }) {
  const symbols = cells.replaceAll(" ", "");
  const shards = cell_names.map((about, index) => ({ about, symbol: symbols[index] }));
  const shardLink = ({ about, symbol }) =>
    html`<a href=${whyLink(about)} aria-label="${about}, ${states[symbol] ?? "open"}">
      ${cell(symbol)}${about.split("/")[1]}
    </a>`;
  const group = ([type, own]) => html`<div class="group"><span>${type}</span>${own.map(shardLink)}</div>`;
  return html`<div class="cells named" @pointerover=${(event) => point(event, name)} @pointerleave=${leave}>
    ${[...Map.groupBy(shards, ({ about }) => about.split("/")[0])].map(group)}
  </div>`;
}

const plainCells = (host, open) =>
  html`<div class="cells" role="img" aria-label=${summary(host.cells)} @click=${() => open(host)}
    @pointerover=${(event) => point(event, host.name)} @pointerleave=${leave}>
    ${[...host.cells].map(cell)}
  </div>`;

function hostRow(host, cells) {
  const hasReplied = host.busy_percent !== null;
  const isLost = ["Unreachable", "Down"].includes(host.status);
  const status = host.status !== "Up" ? host.status : hasReplied ? null : "No reply";
  return html`<li class="host">
    <p class="name"><a href=${whyLink(host.name)}>${host.name}</a>
      ${host.zone && html`<span class="detail">${host.zone}</span>`}</p>
    ${cells}
    <p class="figures">
      ${
        status
          ? badge(status, isLost ? "error" : "warning")
          : html`<span class="turns">${rate(host.turns)}</span>
            ${meter(host.busy_percent, host.busy_percent >= 85 ? "warning" : "")}
            <span class="busy">${host.busy_percent} %</span>`
      }
    </p>
  </li>`;
}

function homelessRow({ name, unassigned }) {
  const cells = Array(Math.min(unassigned, homelessCellsMax)).fill("u").map(cell);
  return html`<li class="host">
    <p class="name">No home</p>
    <div class="cells" aria-hidden="true">${cells}</div>
    <p class="figures"><a class="badge error" href=${whyLink(name)}>${count(unassigned)} of ${name}</a></p>
  </li>`;
}

function tooltip(shard) {
  const x = Math.min(Math.max(pointed.x, 110), innerWidth - 110);
  return html`<div class="tooltip" role="tooltip" .style=${`left: ${x}px; top: ${pointed.y}px`}>
    <strong>${shard.type}/${shard.shard}</strong>
    ${
      shard.state === "open"
        ? html`<dl>
          <dt>Lag</dt><dd>${duration(shard.lag_ms)}, ${plural(shard.lag, "record")}</dd>
          <dt>Work</dt><dd>${work(shard.work_us)} of a lane</dd>
          <dt>Entities</dt><dd>${count(shard.entities)}</dd>
        </dl>`
        : html`<p>${shard.state}</p>`
    }
  </div>`;
}

function legend(overview, by) {
  const format = levelFormats[by];
  const bounds = [`< ${format(overview.levels[0])}`, ...overview.levels.map((bound) => `≥ ${format(bound)}`)];
  const symbols = overview.hosts.map(({ cells }) => cells).join("");
  const present = Object.entries(states).filter(([symbol]) => symbols.includes(symbol));
  const entry = ([symbol, text]) => html`<li><span class="cells">${cell(symbol)}</span>${text}</li>`;
  return html`<ul class="legend" aria-label="Legend">${[...bounds.entries(), ...present].map(entry)}</ul>`;
}

// `detailedHost` is the host whose shards the overview lists.
export function shardMap(overview, by, detailedHost) {
  const shard = pointed && pointed.host === detailedHost ? overview.shards[pointed.index] : null;
  // A tap comes before the shard is known, and so opens its host.
  const open = (host) => (location.hash = whyLink(shard ? `${shard.type}/${shard.shard}` : host.name));
  const longest = Math.max(...overview.hosts.map(({ cells }) => cells.length));
  const size = longest > 56 ? "tiny" : longest > 26 ? "small" : "";
  const isMany = overview.hosts.length > hostRowsMax;
  const isNamed = !isMany && overview.hosts.some(({ cell_names }) => cell_names.length > 0);
  return html`<div class="map by-${by}">
    ${legend(overview, by)}
    ${isMany ? nothing : columns}
    <ul class="hosts ${isNamed ? "" : size} ${isMany ? "many" : ""}">
      ${overview.types.filter(({ unassigned }) => unassigned > 0).map(homelessRow)}
      ${overview.hosts.map((host) => hostRow(host, isNamed ? namedCells(host) : plainCells(host, open)))}
    </ul>
    ${shard ? tooltip(shard) : nothing}
  </div>`;
}
