// The URL's fragment holds the view and its options, such as `#/why?about=flights/17`.

export function currentRoute() {
  const [, view, query] = /^#?\/?([^?]*)\??(.*)$/s.exec(location.hash);
  return { ...Object.fromEntries(new URLSearchParams(query)), view };
}

export function link(view, options = {}) {
  const query = String(new URLSearchParams(Object.entries(options).filter(([, value]) => value)));
  return `#/${view}${query && "?"}${query.replaceAll("%2F", "/")}`;
}

// `about` is a host, a type, a shard, a partition or an entity, as `shoal why` takes it. An entity's
// id is therefore percent-encoded.
export const whyLink = (about) => link("why", { about });
