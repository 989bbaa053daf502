// The building blocks that several views share.

import { isDenied } from "../api.js";
import { html, nothing } from "../vendor/lit-html.js";
import { icon } from "./icons.js";

export const card = (title, content, aside = nothing) =>
  html`<section class="card">
    <div class="card-head"><h2>${title}</h2>${aside}</div>
    ${content}
  </section>`;

export const note = (text) => html`<p class="note">${text}</p>`;

export const badge = (text, tone = "") => html`<span class="badge ${tone}">${text}</span>`;

export function json(value, label) {
  const text = JSON.stringify(value, null, 2);
  return html`<pre class="scroll" role="region" aria-label=${label} tabindex="0">${text}</pre>`;
}

// The content security policy forbids style attributes, but allows the property.
export const meter = (percent, tone = "") =>
  html`<span class="meter ${tone}"><span .style=${`width: ${percent}%`}></span></span>`;

// Renders a resource's data with `show`, or says why there is none. A lost connection leaves the data in
// place, because the page already says how old it is.
export function loaded({ data, error }, show) {
  if (isDenied(error)) return html`<p class="note">${icon("lock")} Not shown: ${error.message}.</p>`;
  if (data && !error?.status) return show(data);
  return note(error ? `Not available: ${error.message}.` : "Loading…");
}

// `choices` are `[text, link, isCurrent]`.
export const switcher = (label, choices) =>
  html`<nav class="switcher" aria-label=${label}>
    ${choices.map(([text, href, isCurrent]) => html`<a href=${href} aria-current=${isCurrent}>${text}</a>`)}
  </nav>`;

// A heading that ends with a space is aligned right, for numbers. `title` renders a heading.
export function table(label, headings, rows, title = (text) => text) {
  const align = (column) => (headings[column].endsWith(" ") ? "number" : "");
  const heading = (text, column) => html`<th class=${align(column)}>${title(text, column)}</th>`;
  const cell = (content, column) => html`<td class=${align(column)}>${content}</td>`;
  return html`<div class="scroll" role="region" aria-label=${label} tabindex="0">
    <table>
      <thead>
        <tr>${headings.map(heading)}</tr>
      </thead>
      <tbody>
        ${rows.map((row) => html`<tr>${row.map(cell)}</tr>`)}
      </tbody>
    </table>
  </div>`;
}

// The clipboard is not available on plain HTTP beyond localhost. The text is then only selected.
async function copy({ currentTarget: button }) {
  const code = button.previousElementSibling;
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.classList.add("done");
    setTimeout(() => button.classList.remove("done"), 1500);
  } catch {
    getSelection().selectAllChildren(code);
  }
}

// The dashboard changes nothing itself. It shows the command to run.
export const command = (text) =>
  html`<div class="command">
    <code>${text}</code><button @click=${copy} aria-label="Copy ${text}">${icon("ok")}Copy</button>
  </div>`;

// `entries` are `[purpose, command]`.
export const commands = (entries) =>
  html`<dl class="commands">
    ${entries.map(([purpose, text]) => html`<dt>${purpose}</dt><dd>${command(text)}</dd>`)}
  </dl>`;
