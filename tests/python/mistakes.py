"""Mistakes that the SDK's types must catch. In `./dev lint`, mypy reports an `ignore` that is not needed."""

from cards import Card, CardHolder, Merchant, Rules

import shoal


class Asker:
    def number(self, ctx: shoal.Context, reply: int | shoal.AskError) -> None: ...
    def text(self, ctx: shoal.Context, reply: str) -> None: ...
    def labelled(self, ctx: shoal.Context, reply: int, label: str) -> None: ...
    def left_join(self, ctx: shoal.Context, rules: Rules, limit: int | None) -> None: ...
    def inner_join(self, ctx: shoal.Context, rules: Rules, limit: int) -> None: ...


class Service(shoal.Entity, blocking=True):
    @shoal.handler
    async def fetch(self, ctx: shoal.Context, url: str) -> int:
        return len(url)

    @shoal.handler(batch=shoal.Batch())
    def lengths(self, contexts: list[shoal.Context], texts: list[str]) -> list[int]:
        return [len(text) for text in texts]

    @shoal.handler(batch=shoal.Batch())
    async def store(self, contexts: list[shoal.Context], texts: list[str | None]) -> None: ...


def mistakes(card: Card, asker: Asker, ctx: shoal.Context[Rules]) -> None:
    ctx.tell(Merchant.paymnet, "m")  # type: ignore[attr-defined]
    _ = ctx.settings.bursts  # type: ignore[attr-defined]
    card.recent.append(1)  # type: ignore[arg-type]
    card.merchants["m"]  # type: ignore[index]
    card.bursts.current.count += 0.5  # type: ignore[assignment]

    ctx.tell(CardHolder.set_limit, "c", 5)
    ctx.tell(CardHolder.set_limit, "c", "5")  # type: ignore
    ctx.tell(CardHolder.set_limit, "c")  # type: ignore
    ctx.tell(CardHolder.get, "c", 5)  # type: ignore
    ctx.ask(CardHolder.get, "c", then=asker.number, parallelism=2)
    ctx.ask(CardHolder.get, "c", then=asker.text)  # type: ignore
    ctx.ask(CardHolder.get, "c", then=asker.labelled, data="a")
    ctx.ask(CardHolder.get, "c", then=asker.labelled, data=1)  # type: ignore
    ctx.ask(CardHolder.get, "c", then=asker.labelled)  # type: ignore
    ctx.ask("other.get", "c", 1.5, then=asker.text)
    ctx.ask(Service.fetch, "s", "url", then=asker.number)
    ctx.ask(Service.fetch, "s", "url", then=asker.text)  # type: ignore
    ctx.ask(Service.lengths, "s", "text", then=asker.number)
    ctx.ask(Service.lengths, "s", ["text"], then=asker.number)  # type: ignore
    ctx.ask(Service.lengths, "s", "text", then=asker.text)  # type: ignore
    ctx.tell(Service.store, "s", "text")
    ctx.tell(Service.store, "s", 1)  # type: ignore
    ctx.remind(asker.text, data=1)  # type: ignore

    join = shoal.ForeignKeyJoin(Rules, int, to="limit", key=lambda rules: rules.burst)
    shoal.ForeignKeyJoin(Rules, int, to="limit", key=lambda rules: rules.bursts)  # type: ignore[attr-defined]
    join.put(1)  # type: ignore[arg-type]
    join.joined(Asker.left_join)
    join.joined(Asker.inner_join)  # type: ignore[arg-type]
    shoal.Referenced(int).put("1")  # type: ignore[arg-type]

    shoal.Deque(Rules, older=[shoal.Version(1, int, migrate=Rules, revert=lambda new: new.burst)])
    shoal.Deque(Rules, older=[shoal.Version(1, int, migrate=lambda old: old)])  # type: ignore
