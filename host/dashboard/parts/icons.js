// Icons. Each meaning has its own shape, so that none depends on colour.

import { html } from "../vendor/lit-html.js";

const outlines = {
  ok: "M8 1.5a6.5 6.5 0 100 13 6.5 6.5 0 000-13zM5.2 8.2l2 2 3.6-4",
  warning: "M8 1.8l6.7 11.9H1.3zM8 6.3v3.2M8 11.5v.1",
  error: "M5.3 1.5h5.4l3.8 3.8v5.4l-3.8 3.8H5.3l-3.8-3.8V5.3zM6 6l4 4M10 6l-4 4",
  search: "M7 2.5a4.5 4.5 0 100 9 4.5 4.5 0 000-9zM10.5 10.5L14 14",
  member: "M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1",
  move: "M2 5h11M10.5 2.5L13 5l-2.5 2.5M14 11H3M5.5 8.5L3 11l2.5 2.5",
  deployment: "M8 1.5l6 3.2v6.6l-6 3.2-6-3.2V4.7zM2 4.7L8 8l6-3.3M8 8v6.5",
  dead_letter: "M1.5 3.5h13v9h-13zM1.5 3.5L8 9l6.5-5.5",
  lock: "M3 7h10v7H3zM5.5 7V4.5a2.5 2.5 0 015 0V7",
};

// Without a `label`, the text beside the icon must say the same.
export const icon = (name, label) =>
  html`<svg class="icon ${name}" viewBox="0 0 16 16" role="img"
    aria-label=${label ?? ""} aria-hidden=${!label}>
    <path d=${outlines[name] ?? outlines.warning} />
  </svg>`;
