// The pipeline: each type with the sources that feed it, and the sinks. Any type may emit to any sink.

import { count, duration, plural, rate } from "../format.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { badge } from "./blocks.js";

function sourceRow(source) {
  const state = source.state === "running" ? nothing : badge(source.state, "warning");
  const late = source.lag_ms >= 1e3 ? `, ${duration(source.lag_ms)} late` : "";
  return html`<div class="feed">
    <div class="node">
      <p class="kind">Source</p>
      <p class="name">${source.name} ${state}</p>
      <p class="detail">lag ${plural(source.lag, "record")}${late}</p>
    </div>
    <p class="arrow">${rate(source.records_in)}</p>
  </div>`;
}

function versions({ version, next_version, share }) {
  if (!version) return nothing;
  const text = next_version ? `${next_version} (${share} %) | ${version}` : version;
  return html`<a class="badge ${next_version ? "accent" : ""}" href=${link("modules")}>${text}</a>`;
}

const typeNode = (type) =>
  html`<div class="node type">
    <p class="kind">Entity type</p>
    <p class="name"><a href=${whyLink(type.name)}>${type.name}</a> ${versions(type)}</p>
    <p class="detail">
      ${plural(type.entities, "entity", "entities")}
      ${type.shards ? `in ${plural(type.shards, "shard")}` : ""}
      ${type.parked ? badge(`${count(type.parked)} parked`, "warning") : nothing}
    </p>
  </div>`;

const sinkRow = (sink) =>
  html`<div class="drain">
    <p class="arrow">${rate(sink.emitted)}</p>
    <div class="node">
      <p class="kind">Sink</p>
      <p class="name">${sink.name}</p>
      <p class="detail">topic ${sink.topic}</p>
    </div>
  </div>`;

export function pipeline({ sources, types, sinks }) {
  // A source may be waiting for its type's module.
  const names = [...new Set([...sources.map(({ type }) => type), ...types.map(({ name }) => name)])];
  const stage = (name) =>
    html`<div class="stage">
      <div class="feeds">${sources.filter(({ type }) => type === name).map(sourceRow)}</div>
      ${typeNode(types.find((type) => type.name === name) ?? { name, entities: 0 })}
    </div>`;
  return html`<div class="pipeline ${sources.length ? "fed" : ""} ${sinks.length ? "drained" : ""}">
    <div class="stages">${names.map(stage)}</div>
    <div class="drains ${names.length > 1 ? "shared" : ""}">${sinks.map(sinkRow)}</div>
  </div>`;
}
