"""Gives each generation its own registry of prometheus_client, whose metrics the host exports.

The library's one registry refuses a name twice, so a second generation could not be imported otherwise.
"""

from collections.abc import Iterator
from typing import Any

from ._codec import encode
from ._importer import Importer, callers

registries: dict[Importer | None, Any] = {}  # the oldest is first


class _Newest:
    """Keeps the generations' metrics visible in the library's own registry and HTTP server."""

    def describe(self) -> list[Any]:
        return []

    def collect(self) -> Iterator[Any]:
        yield from {
            one.name: one for registry in [*registries.values()] for one in registry.collect()
        }.values()


def adopt(library: Any) -> None:
    """Redirect the collectors that a generation registers. Call it once."""
    shared = library.REGISTRY
    shared.register(_Newest())

    def redirect(name: str) -> None:
        original = getattr(shared, name)

        def method(collector: Any) -> None:
            owner = next(callers(), None)
            if not isinstance(owner, Importer):
                return original(collector)  # type: ignore[no-any-return]
            if owner not in registries:
                registries[owner] = library.CollectorRegistry(auto_describe=True)
            try:
                getattr(registries[owner], name)(collector)
            except KeyError:
                original(collector)  # one of the library's own is being unregistered

        setattr(shared, name, method)

    redirect("register")
    redirect("unregister")


def document(registry: Any) -> bytes:
    """Return the JSON of the ABI's `publish_metrics`."""
    families = []
    for family in registry.collect():
        name = family.name + "_total" * (family.type == "counter")
        samples = [
            (one.name.removeprefix(name), one.labels, repr(float(one.value)))
            for one in family.samples
            if one.name != family.name + "_created"
        ]
        families.append((name.replace(":", "_"), family.type, family.documentation, samples))
    return encode(families)
