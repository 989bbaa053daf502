// The modules: for each, its generations side by side, and what keeps a replacement from finishing.

import { path, use } from "../api.js";
import { count, decodedId, duration, percent, plural, quoted } from "../format.js";
import { badge, card, commands, loaded, meter, note, table } from "../parts/blocks.js";
import { whyLink } from "../route.js";
import { html, nothing } from "../vendor/lit-html.js";

const slowly = { everyMs: 4000 };
const phaseTones = { steady: "ok", stuck: "error", missing: "error" };

function generationPanel(generation, index, { generations, share }) {
  const isReplacing = generations.length > 1;
  const ownShare = index === 0 ? 100 - share : share;
  const other = generations[1 - index];
  const failureRate = ({ failed_turns, turns }) => failed_turns / Math.max(turns, 1);
  const failsMore = index === 1 && failureRate(generation) > 2 * failureRate(other);
  return html`<div class="generation">
    <p class="kind">${isReplacing ? ["Old", "New"][index] : "Running"} generation</p>
    <h3>${generation.version} <code>${generation.sha256.slice(0, 12)}</code></h3>
    ${isReplacing ? meter(ownShare) : nothing}
    <dl class="facts">
      ${isReplacing ? html`<dt>Share</dt><dd>${ownShare} %</dd>` : nothing}
      <dt>Entities</dt><dd>${count(generation.entities)}</dd>
      <dt>Turns</dt><dd>${count(generation.turns)}</dd>
      <dt>Failed turns</dt>
      <dd>
        ${count(generation.failed_turns)} (${percent(generation.failed_turns, generation.turns)})
        ${failsMore ? badge("fails more often", "warning") : nothing}
      </dd>
    </dl>
  </div>`;
}

function obstacles({ id, stuck, stuck_count, members }) {
  const entity = (one) => {
    const about = `${one.type} ${one.id}`.trim();
    return [html`<a href=${whyLink(about)}>${decodedId(about)}</a>`, one.reason];
  };
  const failed = members.filter(({ error }) => error).map(({ name, error }) => [name, error]);
  return html`${
    stuck_count > 0
      ? html`<h3 class="part">${plural(stuck_count, "entity", "entities")} cannot switch</h3>
        ${table(`Stuck entities of ${id}`, ["Entity", "Reason"], stuck.map(entity))}`
      : nothing
  }
  ${
    failed.length > 0
      ? html`<h3 class="part">${plural(failed.length, "host")} cannot load it</h3>
        ${table(`Hosts that cannot load ${id}`, ["Host", "Error"], failed)}`
      : nothing
  }`;
}

function promotion({ steps = [], hold_ms, share }) {
  if (steps.length === 0) return nothing;
  const state = (step) =>
    step < share ? badge("passed", "ok") : step === share ? badge("current", "accent") : "to come";
  return html`<h3 class="part">Each step is held for at least ${duration(hold_ms)}</h3>
    ${table(
      "Steps of the promotion",
      ["Share", "State"],
      steps.map((step) => [`${step} %`, state(step)]),
    )}`;
}

function nextSteps({ id, generations }) {
  if (generations.length < 2)
    return [["Try a new version on 5 % of the entities", "shoal module load FILE --share 5"]];
  return [
    ["Finish the replacement", `shoal module share ${quoted(id)} 100`],
    ["Go back", `shoal module rollback ${quoted(id)}`],
  ];
}

function moduleCard(id) {
  const resource = use(path`modules/${id}`, slowly);
  const show = (module) =>
    html`${module.note ? note(module.note) : nothing}
      ${module.unanswered.length > 0 ? note(`No reply from ${module.unanswered.join(", ")}.`) : nothing}
      <div class="generations">
        ${module.generations.map((generation, index) => generationPanel(generation, index, module))}
        ${commands(nextSteps(module))}
      </div>
      ${promotion(module)} ${obstacles(module)}`;
  const phase = resource.data?.phase;
  return card(id, loaded(resource, show), phase ? badge(phase, phaseTones[phase] ?? "accent") : nothing);
}

export const modulesView = {
  render(_, { types }) {
    // Other members may have modules that this host lacks.
    const show = ({ modules }) => {
      const ids = new Set([
        ...modules.map(({ id }) => id),
        ...types.map(({ module }) => module).filter(Boolean),
      ]);
      return ids.size > 0 ? [...ids].sort().map(moduleCard) : note("No module is loaded.");
    };
    return html`<div class="title">
        <h1>Modules</h1>
        <p class="lead">The entities' code. During a replacement, a module has two generations.</p>
      </div>
      ${loaded(use("modules", slowly), show)}`;
  },
};
