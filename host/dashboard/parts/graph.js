// <directed-graph> shows nodes and labelled edges where dagre places them: from left to right if that fits,
// and otherwise from top to bottom. New figures move nothing, unless they change a node's size.

import { Graph, layout } from "../vendor/dagre.esm.js";
import { html, render, svg } from "../vendor/lit-html.js";

const labelSize = { width: 58, height: 20 };
const scaleMin = 0.8; // a graph that would need less scrolls sideways

// Dagre places the label of a loop below or beside its node, but its points do not lead back to the node.
function loop(node, label, rankdir) {
  const [outward, along, size] = rankdir === "LR" ? ["y", "x", "height"] : ["x", "y", "width"];
  const [near, far, reach] = [node[outward] + node[size] / 2, label[outward], rankdir === "LR" ? 44 : 24];
  const at = (distance, side) => ({ [outward]: distance, [along]: node[along] + side * reach });
  return { ...at(far, 0), points: [at(near, 1), at(far, 1), at(far, -1), at(near, -1)] };
}

// `links` are pairs of indexes into `sizes`.
function arrange(sizes, links, rankdir) {
  const graph = new Graph().setGraph({ rankdir, nodesep: 16, ranksep: 36, marginx: 2, marginy: 2 });
  sizes.forEach((size, index) => graph.setNode(`${index}`, { ...size }));
  for (const [from, to] of links) graph.setEdge(`${from}`, `${to}`, { ...labelSize, labelpos: "c" });
  layout(graph);
  const nodes = sizes.map((_, index) => graph.node(`${index}`));
  const edges = links.map(([from, to]) => {
    const edge = graph.edge(`${from}`, `${to}`);
    return from === to ? loop(nodes[from], edge, rankdir) : edge;
  });
  return { ...graph.graph(), nodes, edges };
}

// A path that rounds the corners between the points.
function curve([first, ...rest]) {
  const bends = rest.slice(0, -1).map(({ x, y }, index) => {
    const next = rest[index + 1];
    return `Q${x} ${y} ${(x + next.x) / 2} ${(y + next.y) / 2}`;
  });
  return `M${first.x} ${first.y}${bends.join("")}L${rest.at(-1).x} ${rest.at(-1).y}`;
}

const centredAt = ({ x, y } = { x: 0, y: 0 }) => `left: ${x}px; top: ${y}px`;

class DirectedGraph extends HTMLElement {
  #graph; // {label, nodes: [{id, name, classes, content}], edges: [{from, to, classes, text}]}
  #inputs; // those of `#layouts`, as JSON
  #layouts;
  #placed = { width: 0, height: 0, scale: 1, nodes: [], edges: [] };
  // An observer must not resize its element within the same frame.
  #resizes = new ResizeObserver(() => requestAnimationFrame(() => this.#update()));

  // Requires: both ends of each edge are ids of nodes.
  set graph(graph) {
    this.#graph = graph;
    this.#update();
  }

  connectedCallback() {
    this.#resizes.observe(this);
    this.#update();
  }

  disconnectedCallback() {
    this.#resizes.disconnect();
  }

  // The nodes are rendered twice, because the layout needs their sizes.
  #update() {
    if (!this.isConnected) return;
    const indexes = new Map(this.#graph.nodes.map(({ id }, index) => [id, index]));
    const links = this.#graph.edges.map(({ from, to }) => [indexes.get(from), indexes.get(to)]);
    this.#render(links);
    const sizeOf = (node) => ({ width: node.offsetWidth, height: node.offsetHeight });
    const sizes = [...this.querySelectorAll(".node")].map(sizeOf);
    const inputs = JSON.stringify([sizes, links]);
    if (inputs !== this.#inputs)
      this.#layouts = ["LR", "TB"].map((rankdir) => arrange(sizes, links, rankdir));
    this.#inputs = inputs;
    const [across, down] = this.#layouts;
    const best = across.width <= Math.max(this.clientWidth / scaleMin, down.width) ? across : down;
    this.#placed = { ...best, scale: Math.min(Math.max(this.clientWidth / best.width, scaleMin), 1) };
    this.#render(links);
  }

  #render(links) {
    const { label, nodes, edges } = this.#graph;
    const { width, height, scale, ...places } = this.#placed;
    const node = ({ classes, content }, index) =>
      html`<li class="node ${classes}" .style=${centredAt(places.nodes[index])}>${content}</li>`;
    const line = ({ points }, index) =>
      svg`<path class="line ${edges[index]?.classes}" d=${curve(points)} />`;
    const edge = ({ classes, text }, index) =>
      html`<li class="edge ${classes}" .style=${centredAt(places.edges[index])}>
        <span class="ends">${links[index].map((end) => nodes[end].name).join(" to ")}: </span>${text}
      </li>`;
    render(
      html`<div class="viewport" role="region" aria-label=${label} tabindex="0">
        <div class="extent" .style=${`width: ${width * scale}px; height: ${height * scale}px`}>
          <div class="drawing" .style=${`scale: ${scale}`}>
            <svg width=${width} height=${height} aria-hidden="true">
              <marker id="arrowhead" viewBox="-6 -3 6 6" markerWidth="5" markerHeight="5" orient="auto">
                <path d="M0 0L-6 3V-3z" />
              </marker>
              <g marker-end="url(#arrowhead)">${places.edges.map(line)}</g>
            </svg>
            <ul aria-label="Nodes">${nodes.map(node)}</ul>
            <ul aria-label="Edges">${edges.map(edge)}</ul>
          </div>
        </div>
      </div>`,
      this,
    );
  }
}

customElements.define("directed-graph", DirectedGraph);
