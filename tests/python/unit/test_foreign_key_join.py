"""Goal: a foreign-key join ends with the rows of a left join, never reports a stale value, and fans out in
bounded turns. Method: the test takes the kit's messages, and delivers them in any order."""

import collections
import random
from dataclasses import dataclass

import pydantic
import pytest

import shoal
from shoal._errors import Status
from shoal._simulated_turn import SimulatedTurn, Stored


@dataclass
class Profile:
    number: int
    padding: str = ""


@dataclass
class Placed:
    number: int
    customer: bytes | None = None


class Customer(shoal.Entity):
    profile = shoal.Referenced(Profile, erases_entity=True)

    @shoal.handler
    def put(self, ctx, profile: Profile | None):
        self.profile.put(profile)

    @shoal.handler
    def vanish(self, ctx):
        ctx.erase()


class Order(shoal.Entity):
    buyer = shoal.ForeignKeyJoin(
        Placed, Profile, to=Customer, key=lambda placed: placed.customer, erases_entity=True
    )

    @shoal.handler
    def put(self, ctx, placed: Placed | None):
        self.buyer.put(placed)
        if placed is None:
            ctx.emit("out", None)

    @shoal.handler
    def vanish(self, ctx):
        ctx.erase()

    @buyer.joined
    def report(self, ctx, placed, profile):
        ctx.emit("out", (placed.number, profile and profile.number))


@pytest.fixture
def kit(kit_of):
    return kit_of(Customer, Order)


def run(kit, input):
    """Runs one turn, and returns the number of its tells, which stay in the queue."""
    before = len(kit._queue)
    kit._run(input)
    return len(kit._queue) - before


def start(kit, to, id, body):
    return run(kit, kit._input(to, id, body))


def drain(kit):
    """Returns the number of tells of each turn."""
    counts = []
    while kit._queue:
        counts.append(run(kit, kit._queue.popleft()))
    return counts


def results(kit):
    """Returns each order's results since its last tombstone."""
    found = collections.defaultdict(list)
    for id, result in kit.emitted["out"]:
        found[id.encode(errors="surrogateescape")].append(result and tuple(result))
        if result is None:
            del found[id.encode(errors="surrogateescape")]
    return found


def subscribe(kit, count):
    for number in range(count):
        kit.send(Order.put, number, Placed(0, b"c"))
    kit.emitted.clear()


def histories(kit):
    return collections.Counter(tuple(customer for _, customer in one) for one in results(kit).values())


@pytest.mark.parametrize("seed", range(10))
def test_it_equals_a_left_join_in_any_order_of_messages(kit, seed):
    chance, ids = random.Random(seed), [b"a", b"100%41", "café".encode(), b"\0\1\xff"]
    left, right, owners = {}, {}, {}

    def deliver(count):
        while kit._queue and (count := count - 1) >= 0:
            kit._queue.rotate(chance.randrange(len(kit._queue)))
            input, emitted = kit._queue.popleft(), len(kit.emitted["out"])
            run(kit, input)
            if len(kit.emitted["out"]) > emitted:
                *earlier, (order, customer) = results(kit)[input.id]
                assert order == left[input.id].number
                if customer:
                    assert owners[customer] == left[input.id].customer
                    assert all((former or 0) < customer for same, former in earlier if same == order)

    for number in range(1, 201):
        id, is_deleted = chance.choice(ids), chance.random() < 0.2
        if chance.random() < 0.5:
            right[id], owners[number] = None if is_deleted else Profile(number), id
            start(kit, Customer.put, id, right[id])
        else:
            left[id] = None if is_deleted else Placed(number, chance.choice([*ids, None]))
            start(kit, Order.put, id, left[id])
        deliver(chance.randrange(4))
        if number % 25 == 0:
            deliver(10**6)
            matches = {id: (one, right.get(one.customer)) for id, one in left.items() if one}
            wanted = {id: (one.number, match and match.number) for id, (one, match) in matches.items()}
            assert {id: some[-1] for id, some in results(kit).items()} == wanted
    for id in ids:
        start(kit, Customer.put, id, None)
        start(kit, Order.put, id, None)
    deliver(10**6)
    assert all(stored == Stored() for stored in kit._stored.values())


def test_it_follows_both_sides(kit):
    kit.send(Order.put, "o", Placed(1, b"c"))
    for profile in (Profile(10), Profile(10), Profile(11)):
        kit.send(Customer.put, "c", profile)
    kit.send(Order.put, "o", Placed(2, b"c"))
    kit.send(Customer.put, "c", None)
    kit.send(Customer.put, "c", None)
    assert results(kit)[b"o"] == [(1, None), (1, 10), (1, 11), (2, 11), (2, None)]


def test_a_change_during_a_fan_out_goes_once_around(kit):
    subscribe(kit, 2048)
    assert [start(kit, Customer.put, "c", Profile(number)) for number in (1, 2)] == [1024 + 1] * 2
    assert [count for count in drain(kit) if count] == [1024]
    assert histories(kit) == {(1, 2): 1024, (2,): 1024}


def test_large_values_make_turns_shorter_and_frequent_changes_starve_nobody(kit):
    subscribe(kit, 8)
    for number in (1, 2, 3):
        assert start(kit, Customer.put, "c", Profile(number, "x" * 100_000)) == 3 + 1
    assert max(drain(kit)) == 3 + 1
    assert histories(kit) == {(1, 3): 3, (2, 3): 3, (3,): 2}


def test_an_erased_order_is_unsubscribed_by_the_next_change(kit):
    subscribe(kit, 1)
    kit.send(Order.vanish, 0)
    kit.send(Customer.put, "c", Profile(1))
    assert not results(kit) and len(kit.rows(Customer.profile, "c")) == 1


def test_an_order_rejoins_an_erased_customer_with_its_next_change(kit):
    subscribe(kit, 1)
    for number in (1, 2, 3):
        kit.send(Customer.put, "c", Profile(number))
    kit.send(Customer.vanish, "c")
    kit.send(Customer.put, "c", Profile(4))
    kit.send(Order.put, 0, Placed(1, b"c"))
    assert results(kit)[b"0"][-1] == (1, 4)


def test_a_full_buffer_makes_the_turn_wait(kit, monkeypatch):
    subscribe(kit, 1)
    monkeypatch.setattr(SimulatedTurn, "_send", lambda *_: Status.OVERLOADED)
    with pytest.raises(shoal.Retry, match="'profile' waits for the receivers"):
        kit.send(Customer.put, "c", Profile(1))


def test_a_type_joins_with_itself_twice(kit_of):
    class Person(pydantic.BaseModel):
        name: str = pydantic.Field(alias="fullName")
        manager: int | None = None
        mentor: int | None = None

    class Employee(shoal.Entity):
        names: dict[str, str | None] = shoal.field(default_factory=dict)
        person = shoal.Referenced(Person)
        manager = shoal.ForeignKeyJoin(Person, Person, to="employee", key=lambda one: one.manager)
        mentor = shoal.ForeignKeyJoin(Person, Person, to="employee", key=lambda one: one.mentor)

        @shoal.handler
        def put(self, ctx, person: Person):
            for side in (self.person, self.manager, self.mentor):
                side.put(person)
                side.get().name = "a copy"
                assert side.get().name == person.name

        @manager.joined
        def managed(self, ctx, person, manager):
            self.names["manager"] = manager and manager.name

        @mentor.joined
        def mentored(self, ctx, person, mentor):
            self.names["mentor"] = mentor and mentor.name

    kit = kit_of(Employee)
    kit.send(Employee.put, 1, {"fullName": "Ada", "manager": 0, "mentor": 1})
    assert kit.state(Employee, 1).names == {"manager": None, "mentor": "Ada"}
    kit.send(Employee.put, 0, {"fullName": "Bo"})
    assert kit.state(Employee, 1).names == {"manager": "Bo", "mentor": "Ada"}


def test_rows_are_migrated_and_reverted(kit, kit_of):
    profile_1 = shoal.Version(
        1, Profile, migrate=lambda old: str(old.number), revert=lambda new: Profile(int(new))
    )
    placed_1 = shoal.Version(1, Placed, migrate=lambda old: old.customer, revert=lambda new: Placed(9, new))

    class NewCustomer(shoal.Entity, name="customer"):
        profile = shoal.Referenced(str, older=[profile_1])

        @shoal.handler
        def put(self, ctx, suffix: str):
            self.profile.put(self.profile.get() + suffix)

    class NewOrder(shoal.Entity, name="order"):
        buyer = shoal.ForeignKeyJoin(bytes, str, to=NewCustomer, key=bytes, older=[placed_1])

        @shoal.handler
        def get(self, ctx): ...

        @buyer.joined
        def report(self, ctx, key, text):
            ctx.emit("out", (key.decode(), text))

    kit.send(Customer.put, "c", Profile(5))
    subscribe(kit, 1)
    kit.replace(kit_of(NewCustomer, NewOrder)._module)
    kit.send(NewCustomer.put, "c", "6")
    kit.replace(kit_of(Customer, Order)._module)
    kit.send(Order.put, 1, Placed(1, b"c"))
    kit.send(Customer.put, "c", Profile(7))
    assert results(kit) == {b"0": [("c", "56"), (9, 7)], b"1": [(1, 56), (1, 7)]}


def test_bad_values_are_named(kit):
    kit.send(Order.put, "o" * 800, Placed(1, b"c" * 1024))
    with pytest.raises(ValueError, match="'buyer' got a foreign key of over 1,024 bytes"):
        kit.send(Order.put, "o", Placed(1, b"c" * 1025))
    with pytest.raises(ValueError, match="'buyer' needs an entity id of at most 800 bytes"):
        kit.send(Order.put, "o" * 801, Placed(1, b"c"))
    with pytest.raises(ValueError, match="'profile' got a value of over 200,000 bytes"):
        kit.send(Customer.put, "c", Profile(1, "x" * 200_000))


@pytest.mark.parametrize(
    ("right", "options", "message"),
    [
        (Profile, {"to": Order}, "Order has nothing to join with: give it a shoal.Referenced"),
        (Profile, {"to": Customer.profile}, "`to` must be the class of the referenced entities"),
        (Profile, {"to": "Customer"}, "`to` must be the class of the referenced entities"),
        (Placed, {}, "second type must be that of the values of Customer.profile"),
        (Profile, {"key": "customer"}, "`key` must be a function"),
    ],
)
def test_a_wrong_declaration_is_named(right, options, message):
    with pytest.raises(TypeError, match=message):
        shoal.ForeignKeyJoin(Placed, right, **{"to": Customer, "key": str} | options)


def test_an_incomplete_type_is_named(kit_of):
    class Twice(Customer):
        address = shoal.Referenced(str)

    class Silent(Customer):
        seller = shoal.ForeignKeyJoin(Placed, Profile, to=Customer, key=str)

    class Short(Order):
        def report(self, ctx, profile): ...

    with pytest.raises(TypeError, match=r"Twice can have only one shoal\.Referenced"):
        kit_of(Twice)
    with pytest.raises(TypeError, match=r"Silent needs a method with @seller\.joined"):
        kit_of(Silent)
    with pytest.raises(TypeError, match=r"must have the parameters \(self, ctx, left, right\)"):
        kit_of(Short)
    with pytest.raises(TypeError, match="`joined` already marks the method report"):
        Order.buyer.joined(print)
    with pytest.raises(shoal.EffectError, match=r"'buyer' cannot send to type 'customer'.*shoal\.Referenced"):
        kit_of(Order).send(Order.put, "o", Placed(1, b"c"))
