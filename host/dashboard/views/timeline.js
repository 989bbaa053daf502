// The timeline of moves, members, deployments and dead letters.

import { use } from "../api.js";
import { card, loaded, note, switcher } from "../parts/blocks.js";
import { eventKinds, eventList } from "../parts/events.js";
import { link } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

export const timelineView = {
  render(route, { host }) {
    const chosen = eventKinds.has(route.kind) ? route.kind : "";
    const choices = [["", "All"], ...eventKinds].map(([kind, text]) => [
      text,
      link("timeline", { kind }),
      kind === chosen,
    ]);
    const show = ({ events, unanswered }) => {
      const shown = events.filter(({ kind }) => !chosen || kind === chosen);
      const missing = unanswered.map(({ name }) => name).join(", ");
      return [
        missing ? note(`The dead letters of ${missing} are missing.`) : nothing,
        shown.length > 0 ? eventList(shown) : note("There are no such events."),
      ];
    };
    return html`<div class="title">
        <h1>Timeline</h1>
        <p class="lead">What ${host} has seen since it started, and the recent dead letters of all hosts.</p>
      </div>
      ${card("Events", loaded(use("timeline"), show), switcher("Kind of events", choices))}`;
  },
};
