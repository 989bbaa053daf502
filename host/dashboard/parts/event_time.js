// Event time: each timed type's watermark and what holds it back, and the disorder of the sources.

import { count, duration, instant } from "../format.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { badge, card, table } from "./blocks.js";

const tones = { waiting: "warning", stuck: "error" };

function hold({ held_by: held, held_elsewhere }) {
  if (held_elsewhere) return "a host that has not replied";
  if (!held) return "–";
  return html`<span class="hold">
    ${held.state in tones ? badge(held.state, tones[held.state]) : nothing}
    <a href=${whyLink(held.about)}>${held.cause}</a> (${held.host})
  </span>`;
}

const typeRow = (type) => [
  html`<a href=${whyLink(type.type)}>${type.type}</a>`,
  type.watermark_ms === null ? "none" : instant(type.watermark_ms),
  type.unchanged_ms < 1e3 ? "–" : duration(type.unchanged_ms),
  hold(type),
];

// It never rounds down, so that the disorder shown is enough as a lateness.
function span(ms) {
  if (ms < 1e3) return `${ms} ms`;
  const seconds = Math.ceil(ms / 1e3);
  if (seconds % 3600 === 0) return `${count(seconds / 3600)} h`;
  return seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`;
}

const sourceRow = (source) => [
  source.source,
  span(source.lateness_ms),
  html`${source.disorder_max_ms > source.lateness_ms ? badge("too large", "warning") : nothing}
  ${span(source.disorder_max_ms)}`,
  ...[source.late_total, source.no_time_total, source.future_total].map(count),
  source.idle_after_ms === null ? "never" : span(source.idle_after_ms),
  ...[source.idle_partitions, source.aligned_partitions].map(count),
];

export function eventTimeCard({ types, sources }) {
  if (types.length === 0) return nothing;
  const ofRecords = ["Lateness ", "Disorder ", "Late ", "No time ", "Future "];
  const ofPartitions = ["Idle after ", "Idle ", "Aligned "];
  return card("Event time", [
    table("Watermarks", ["Type", "Watermark", "Unchanged ", "Held by"], types.map(typeRow)),
    table("Timed sources", ["Source", ...ofRecords, ...ofPartitions], sources.map(sourceRow)),
  ]);
}
