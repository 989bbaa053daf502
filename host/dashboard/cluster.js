// The cluster's overview, which every view uses, and its totals over the last hour.

import { path, use } from "./api.js";

const hourMs = 3600e3;
const gapMs = 30e3;

// `by` and `host` are the parameters of GET /v1/overview.
export function useOverview({ by = "lag", host } = {}) {
  const overview = use(path`overview?by=${by}` + (host ? path`&host=${host}` : ""), { key: "overview" });
  if (overview.data) record(overview.data);
  return overview;
}

let seen = []; // the totals of the overviews since the last gap in polling
let seenSince = 0;

function record({ time_ms, totals }) {
  const last = seen.at(-1)?.time_ms ?? time_ms;
  if (Math.abs(time_ms - last) > gapMs) seen = [];
  if (seen.length === 0 || time_ms > last) seen.push({ time_ms, ...totals });
  while (seen[0].time_ms < time_ms - hourMs) seen.shift();
  if (seen.length === 1) seenSince = time_ms;
}

// Returns `[times, values]` of one total. The hosts' history covers the time before this page began to watch.
export function useSeries(name) {
  const { data } = use("overview/history", { key: `history ${seenSince}`, everyMs: Infinity });
  const earliest = seen.at(-1).time_ms - hourMs;
  const earlier = (data?.time_ms ?? [])
    .map((time_ms, index) => ({ time_ms, [name]: data[name][index] }))
    .filter(({ time_ms }) => time_ms >= earliest && time_ms < seen[0].time_ms);
  const points = [...earlier, ...seen];
  return [points.map((point) => point.time_ms), points.map((point) => point[name])];
}
