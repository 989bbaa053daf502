// Formats numbers and times for people. The page is in English, and times are in the browser's time zone.

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const clock = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const calendar = new Intl.DateTimeFormat("en-GB", { dateStyle: "full" });
const shortDate = new Intl.DateTimeFormat("en-GB", { day: "numeric", month: "short" });
const dateAndTime = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

export const count = (number) => (number >= 1e6 ? short : whole).format(number);
export const rate = (number, unit = "") =>
  `${number > 0 && number < 10 ? number.toFixed(1) : count(number)}${unit && " "}${unit}/s`;
export const plural = (number, one, many = `${one}s`) => `${count(number)} ${number === 1 ? one : many}`;
export const time = (ms) => clock.format(ms);
export const day = (ms) => calendar.format(ms);
export const instant = (ms) => dateAndTime.format(ms);
// The time, with its date unless that is today.
export const moment = (ms) => (day(ms) === day(Date.now()) ? "" : `${shortDate.format(ms)}, `) + time(ms);

export function percent(part, all) {
  const share = all ? (100 * part) / all : 0;
  return share > 0 && share < 0.01 ? "< 0.01 %" : `${+share.toPrecision(2)} %`;
}

export function duration(ms) {
  if (ms < 60e3) return `${ms < 10e3 ? +(ms / 1e3).toFixed(1) : Math.floor(ms / 1e3)} s`;
  if (ms < 7200e3) return `${Math.floor(ms / 60e3)} min`;
  return ms < 172800e3 ? `${Math.floor(ms / 3600e3)} h` : `${Math.floor(ms / 86400e3)} days`;
}

export function latency(us) {
  if (us < 1e3) return `${us} µs`;
  return us < 1e6 ? `${+(us / 1e3).toPrecision(3)} ms` : duration(us / 1e3);
}

export function bytes(number) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(Math.max(number, 1)) / 10), units.length - 1);
  return `${+(number / 1024 ** power).toPrecision(3)} ${units[power]}`;
}

// Work is measured in microseconds of a lane's time per second.
export const work = (us) => percent(us, 1e6);

// Quotes a word for a POSIX shell, so that a copied command cannot run what an id contains.
export const quoted = (word) => (/^[\w./:@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
// Returns an id as one segment of a URL. As in a command, the id is percent-encoded, or else taken literally.
export const idSegment = (id) =>
  /%(?![\da-f]{2})/i.test(id) ? encodeURIComponent(id) : id.replace(/[^%]+/g, encodeURIComponent);
// The encoding also keeps control characters out of the terminal, and an id from looking like an option.
export const entityWords = (type, id) =>
  `${quoted(type)} ${quoted(idSegment(id).replace(/^-/, "%2D"))}`;

// The API percent-encodes ids. One that is not UTF-8 stays encoded.
export function decodedId(id) {
  try {
    return decodeURIComponent(id);
  } catch {
    return id;
  }
}
