// Asks for a token, on a port that needs one or does not admit the browser's user.

import { hasToken, setToken } from "../api.js";
import { command } from "../parts/blocks.js";
import { icon } from "../parts/icons.js";
import { html, nothing } from "../vendor/lit-html.js";

const neededRights = html`This port needs a token with the right <code>monitor</code>. The states of entities
  also need <code>read:TYPE</code>.`;
const howToCreate = "To create one, run this on a host:";

function submit(event) {
  event.preventDefault();
  setToken(event.target.elements.token.value.trim());
}

export function signInView(error) {
  const problem = error.status === 401 ? "this host does not accept the token" : error.message;
  return html`<form class="card sign-in" @submit=${submit}>
    <h1>Sign in</h1>
    <p class="lead">${error.isOutsider ? `Access is denied: ${error.message}` : neededRights}</p>
    <input hidden autocomplete="username" value="shoal" aria-label="The name for a password manager" />
    <label for="token">Token</label>
    <input id="token" type="password" required pattern="[ -~]+" autocomplete="current-password" autofocus />
    ${hasToken() ? html`<p class="refusal" role="alert">${icon("error")}${problem}</p>` : nothing}
    <button class="primary">Sign in</button>
    <p class="note">The token stays in this tab. ${error.isOutsider ? nothing : howToCreate}</p>
    ${error.isOutsider ? nothing : command("shoal token add NAME --allow monitor --file FILE")}
  </form>`;
}
