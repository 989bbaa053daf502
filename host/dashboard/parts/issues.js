// Health issues, and members that did not answer.

import { duration, moment, quoted } from "../format.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";
import { command } from "./blocks.js";
import { icon } from "./icons.js";

const namesMax = 5;

const since = (issue) => (Date.parse(issue.since) ? `since ${moment(Date.parse(issue.since))}` : "");

const item = (severity, content, end = nothing) =>
  html`<li class="issue ${severity}">${icon(severity, severity)}<div>${content}</div>${end}</li>`;

export function unansweredItem(members) {
  if (members.length === 0) return nothing;
  const more = members.length > namesMax ? ` and ${members.length - namesMax} more` : "";
  const names = members.slice(0, namesMax).map(({ name }) => name);
  return item(
    "warning",
    html`<p class="message">No reply from ${names.join(", ")}${more}</p>
      <p class="cause">${members[0].reason}; this page shows the other hosts</p>`,
    html`<a class="more" href=${whyLink(names[0])} aria-label="Why: ${names[0]}">Why</a>`,
  );
}

export const pausedText = (names) =>
  names.length === 1 ? `Source ${names[0]} is paused` : `Sources ${names.join(", ")} are paused`;

export function pausedItem(names) {
  if (names.length === 0) return nothing;
  return item("warning", [
    html`<p class="message">${pausedText(names)}</p><p class="cause">Records wait in Kafka meanwhile.</p>`,
    command(`shoal source resume ${names.map(quoted).join(" ")}`),
  ]);
}

// `about` is a type and an id. The search box can only guess the type.
export function notFoundItem(about, types) {
  const [, type, id] = /^(\S+) (.*)$/s.exec(about);
  const others = types.filter(({ name }) => name !== type);
  const links = others.map(({ name }) => html` <a href=${whyLink(`${name} ${id}`)}>${name}</a>`);
  return item(
    "warning",
    html`<p class="message">Not found: type ${type} has no entity with this id</p>
      ${others.length > 0 ? html`<p class="cause">Look for it in another type:${links}</p>` : nothing}`,
  );
}

export const briefIssue = (issue) =>
  item(
    issue.severity,
    html`<p class="message">${issue.message}</p>
      <p class="cause">${[issue.cause, issue.host, since(issue)].filter(Boolean).join(" · ")}</p>`,
    html`<a class="more" href=${whyLink(issue.about)} aria-label="Why: ${issue.about}">Why</a>`,
  );

export function fullIssue(issue) {
  const catchUp =
    issue.catch_up_ms === undefined ? "not catching up" : `${duration(issue.catch_up_ms)} to catch up`;
  const rows = [
    ["Cause", issue.cause],
    ["Lag", issue.lag_ms !== undefined && `${duration(issue.lag_ms)}, ${catchUp}`],
    ["Next step", issue.next_step && [issue.next_step, issue.command ? command(issue.command) : nothing]],
  ];
  const about = issue.about ? html`<a href=${whyLink(issue.about)}>${issue.about}</a> · ` : nothing;
  return item(
    issue.severity,
    html`<p class="message">${issue.message}</p>
      <p class="cause">
        ${about}<code>${issue.code}</code> · reported by ${issue.host} ${since(issue)}
      </p>
      <dl class="facts">
        ${rows.map(([name, value]) => (value ? html`<dt>${name}</dt><dd>${value}</dd>` : nothing))}
      </dl>`,
  );
}
