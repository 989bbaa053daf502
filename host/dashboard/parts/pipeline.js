// The pipeline: sources, types, sinks and dead letters, with the rate of what flows between them.

import { use } from "../api.js";
import { bytes, count, duration, plural, rate } from "../format.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { badge } from "./blocks.js";
import "./graph.js";

const node = (id, name, classes, content) => ({ id, name, classes, content });
const heading = (kind, name) => html`<p class="kind">${kind}</p><p class="name">${name}</p>`;
const detail = (text) => html`<p class="detail">${text}</p>`;
const edge = (from, to, perSecond) => ({ from, to, text: rate(perSecond), classes: perSecond ? "" : "idle" });

// `sink` is the one that shares the node, if any.
function sourceNode(source, sink) {
  const name = sink && sink.name !== source.name ? `${sink.name} → ${source.name}` : source.name;
  const late = source.lag_ms >= 1e3 ? `, ${duration(source.lag_ms)}` : "";
  return node(`source ${source.name}`, name, "", [
    heading(sink ? "Sink and source" : "Source", name),
    detail(`lag ${late ? count(source.lag) + late : plural(source.lag, "record")}`),
    source.state === "running" ? nothing : badge(source.state, "warning"),
  ]);
}

function versions({ version, next_version, share }) {
  if (!version) return nothing;
  const text = next_version ? `${next_version} (${share} %) | ${version}` : version;
  return html`<a class="badge ${next_version ? "accent" : ""}" href=${link("modules")}>${text}</a>`;
}

const typeNode = (type) =>
  node(`type ${type.name}`, type.name, "type", [
    heading("Entity type", html`<a href=${whyLink(type.name)}>${type.name}</a> ${versions(type)}`),
    type.stored_entities ? detail(`${count(type.stored_entities)} stored`) : nothing,
    detail(`${count(type.entities)} active`),
    type.memory_bytes ? detail(`${bytes(type.memory_bytes)} in memory`) : nothing,
    type.journal_bytes ? detail(`${bytes(type.journal_bytes)} journal`) : nothing,
    type.disk_bytes ? detail(`${bytes(type.disk_bytes)} state store`) : nothing,
    type.parked ? badge(`${count(type.parked)} parked`, "warning") : nothing,
  ]);

const sinkNode = ({ name, topic }) =>
  node(`sink ${name}`, name, "", [heading("Sink", name), detail(`topic ${topic}`)]);

// The timeline has the latest cause, as `REASON` or `REASON: TEXT`.
function deadLettersNode({ from: type }) {
  const events = use("timeline", { everyMs: 30e3 }).data?.events ?? [];
  const latest = events.find(({ kind, about }) => kind === "dead_letter" && about?.split(" ")[0] === type);
  const content = html`<p class="name"><a href=${link("dead-letters")}>Dead letters</a></p>
    <p class="cause" title=${latest?.detail ?? nothing}>${latest?.detail.replace(/^\w+: /, "")}</p>`;
  return node(`dead letters ${type}`, "dead letters", "rejected", content);
}

function graphOf({ sources, types, sinks, edges: sent }) {
  const readersOf = ({ topic }) => sources.filter(({ topics }) => topics.includes(topic));
  // A sink and a source share a node if they have one topic to themselves.
  const partnerOf = (sink) => {
    const readers = readersOf(sink);
    const isOnlyWriter = sinks.every((other) => other === sink || other.topic !== sink.topic);
    return isOnlyWriter && readers.length === 1 && readers[0].topics.length === 1 ? readers[0].name : null;
  };
  const partners = new Map(sinks.map((sink) => [sink.name, partnerOf(sink)]));
  const sinkOf = (source) => sinks.find(({ name }) => partners.get(name) === source.name);
  const separateSinks = sinks.filter(({ name }) => !partners.get(name));
  // A source may be waiting for its type's module.
  const typeNames = new Set([...sources.map(({ type }) => type), ...types.map(({ name }) => name)]);
  const typeOf = (name) => types.find((type) => type.name === name) ?? { name, entities: 0 };
  const nodes = [
    ...sources.map((source) => sourceNode(source, sinkOf(source))),
    ...[...typeNames].map(typeOf).map(typeNode),
    ...separateSinks.map(sinkNode),
    ...sent.filter(({ from, kind }) => kind === "dead_letters" && typeNames.has(from)).map(deadLettersNode),
  ];
  const targetOf = ({ from, kind, to }) => {
    if (kind === "records") return partners.get(to) ? `source ${partners.get(to)}` : `sink ${to}`;
    return kind === "messages" ? `type ${to}` : `dead letters ${from}`;
  };
  const edges = [
    ...sources.map(({ name, type, records_in }) => edge(`source ${name}`, `type ${type}`, records_in)),
    ...sent.map((one) => edge(`type ${one.from}`, targetOf(one), one.rate)),
    ...separateSinks.flatMap((sink) =>
      readersOf(sink).map(({ name }) => edge(`sink ${sink.name}`, `source ${name}`, sink.emitted)),
    ),
  ];
  // The hosts keep the counts of removed types and sinks.
  const ids = new Set(nodes.map(({ id }) => id));
  return { label: "Pipeline", nodes, edges: edges.filter(({ from, to }) => ids.has(from) && ids.has(to)) };
}

export const pipeline = (overview) => html`<directed-graph .graph=${graphOf(overview)}></directed-graph>`;
