"""Orders with their customers, by a foreign key. buyers.cpp is the same module in C++."""

from dataclasses import dataclass

import shoal


@dataclass
class Profile:
    number: int


@dataclass
class Placed:
    number: int
    customer: str | None = None


class Customer(shoal.Entity):
    value = shoal.Referenced(Profile, erases_entity=True)

    @shoal.handler
    def put(self, ctx: shoal.Context, profile: Profile | None) -> None:
        self.value.put(profile)


class Order(shoal.Entity):
    buyer = shoal.ForeignKeyJoin(
        Placed, Profile, to=Customer, key=lambda placed: placed.customer, erases_entity=True
    )

    @shoal.handler
    def placed(self, ctx: shoal.Context, placed: Placed | None) -> None:
        self.buyer.put(placed)
        if placed is None:
            ctx.emit("out", None)

    @buyer.joined
    def report(self, ctx: shoal.Context, placed: Placed, profile: Profile | None) -> None:
        ctx.emit("out", (placed.number, profile.number if profile else -1))


class Stray(shoal.Entity):
    """It refers to a type that does not exist."""

    buyer = shoal.ForeignKeyJoin(Placed, Profile, to="client", key=lambda placed: placed.customer)

    @shoal.handler
    def placed(self, ctx: shoal.Context, placed: Placed) -> None:
        self.buyer.put(placed)

    @buyer.joined
    def report(self, ctx: shoal.Context, placed: Placed, profile: Profile | None) -> None: ...
