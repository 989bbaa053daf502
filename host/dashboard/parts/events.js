// A list of timeline events, newest first, with a heading for each day.

import { day, time } from "../format.js";
import { link, whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { icon } from "./icons.js";

export const eventKinds = new Map([
  ["member", "Members"],
  ["move", "Moves"],
  ["deployment", "Deployments"],
  ["dead_letter", "Dead letters"],
]);

function item({ time_ms, kind, about, message, detail }) {
  const href = kind === "deployment" ? link("modules") : about && whyLink(about);
  return html`<li class="event ${kind}">
    <time datetime=${new Date(time_ms).toISOString()}>${time(time_ms)}</time>
    <span class="marker">${icon(kind, eventKinds.get(kind))}</span>
    <div>
      <p class="message">${href ? html`<a href=${href}>${message}</a>` : message}</p>
      ${detail ? html`<p class="cause">${detail}</p>` : nothing}
    </div>
  </li>`;
}

export const eventList = (events) =>
  [...Map.groupBy(events, ({ time_ms }) => day(time_ms))].map(
    ([date, ofDay]) => html`<h3 class="day">${date}</h3><ol class="events">${ofDay.map(item)}</ol>`,
  );
