// Reads the host's HTTP API. While a view renders, it names the documents that it needs with `use`. Only
// those are polled, and only while the page is visible.

const pollMs = 2000;
const tokenKey = "shoal-token";

const resources = new Map();
let used = new Set();
let onChange = () => {};

export const hasToken = () => sessionStorage.getItem(tokenKey) !== null;

// The token is kept for this tab only. Null signs out.
export function setToken(token) {
  if (token === null) sessionStorage.removeItem(tokenKey);
  else sessionStorage.setItem(tokenKey, token);
  resources.clear();
  onChange();
}

// A template tag that percent-encodes each value.
export const path = (texts, ...values) => String.raw(texts, ...values.map(encodeURIComponent));

// Returns the latest `{data, bytes, error, receivedAt, loadedTarget}` of a document.
// `data` survives an error. An error has the
// HTTP `status`, which is 0 without a response. Paths with the same `key` replace each other's data, so that
// a change of parameters does not empty the page. By default, a view gets no data that was polled less often.
//
// For a sequence of pages, `fold(data, page)` returns the new `data`. Its `cursor` goes into the next
// request, and the sequence ends when there is none. `query(data)` may return other parameters instead.
export function use(target, options = {}) {
  const { everyMs = pollMs, key = `${everyMs} ${target}`, timeoutMs = 6000, fold, query } = options;
  if (!resources.has(key)) resources.set(key, {});
  const resource = resources.get(key);
  if (resource.target !== target) Object.assign(resource, { target, dueAt: 0 });
  Object.assign(resource, { everyMs, timeoutMs, fold, query });
  used.add(key);
  return resource;
}

// When the oldest of the live documents that the view has used so far was received, or else `latest`.
export function updatedAt(latest) {
  const isLive = ({ data, error, everyMs, dueAt }) =>
    data && !error?.status && everyMs <= pollMs && dueAt !== Infinity;
  const live = [...used].map((key) => resources.get(key)).filter(isLive);
  return Math.min(latest, ...live.map(({ receivedAt }) => receivedAt));
}

async function get(target, timeoutMs) {
  const headers = hasToken() ? { Authorization: `Bearer ${sessionStorage.getItem(tokenKey)}` } : {};
  try {
    // The path is relative, so that a reverse proxy may add a prefix.
    const response = await fetch(`../v1/${target}`, { headers, signal: AbortSignal.timeout(timeoutMs) });
    const text = await response.text();
    const type = response.headers.get("Content-Type");
    if (response.ok) {
      const parse = (json) => JSON.parse(json, keepDigits);
      const data = type === "application/jsonl" ? text.trimEnd().split("\n").map(parse) : parse(text);
      return { data, bytes: text.length, error: null, receivedAt: Date.now() };
    }
    const isProblem = type === "application/problem+json";
    const message = isProblem ? JSON.parse(text).detail : `the response had status ${response.status}`;
    // A port without tokens names that file if it does not admit the client's user.
    const isOutsider = response.headers.has("Shoal-Token-File");
    return { error: { status: response.status, message, isOutsider } };
  } catch {
    return { error: { status: 0, message: "the host does not answer" } };
  }
}

// An entity's state may hold integers that a JavaScript number would round.
function keepDigits(_, value, context) {
  const isRounded = Number.isInteger(value) && !Number.isSafeInteger(value);
  return isRounded && context ? JSON.rawJSON(context.source) : value;
}

export const isDenied = (error) => error?.status === 401 || error?.status === 403;

async function load(resource) {
  const { target, fold, query, data } = resource;
  let url = target;
  for (const [name, value] of Object.entries(query?.(data) ?? { cursor: fold && data?.cursor })) {
    if (value) url += (url.includes("?") ? "&" : "?") + path`${name}=${value}`;
  }
  resource.isLoading = true;
  const startedAt = Date.now();
  const result = await get(url, resource.timeoutMs);
  resource.isLoading = false;
  if (resource.target === target) {
    if (fold && result.data) result.data = fold(data, result.data);
    const hasEnded = fold && result.data && !result.data.cursor;
    // Each refusal is a line in the host's audit log, so it is not provoked again.
    const waitMs = hasEnded || isDenied(result.error) ? Infinity : result.error ? pollMs : resource.everyMs;
    Object.assign(resource, result, { dueAt: startedAt + waitMs });
    if (!result.error) resource.loadedTarget = target;
  }
  onChange();
}

function loadDue() {
  if (document.hidden) return;
  for (const resource of resources.values()) {
    if (!resource.isLoading && Date.now() >= resource.dueAt) load(resource);
  }
}

// Calls `render` now and after each change.
export function start(render) {
  onChange = () => {
    used = new Set();
    render();
    for (const key of resources.keys()) if (!used.has(key)) resources.delete(key);
    loadDue();
  };
  setInterval(loadDue, 100);
  onChange();
}

export const redraw = () => onChange();
