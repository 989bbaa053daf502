"""The file `data/python.json` of a bundle. The next release must be able to read it."""

import msgspec


class Manifest(msgspec.Struct):
    main: str
    # The top-level modules in `data/app`: those of the project, and those of vendored distributions.
    modules: list[str]
    vendored: list[str]
    # The distributions that a host must have, with their version specifiers (PEP 440).
    requires: dict[str, str]
    id: str  # the module's

    def check_environment(self) -> None:
        for name, wanted in self.requires.items():
            # These imports take longer than loading a small module.
            from importlib import metadata

            from packaging.specifiers import SpecifierSet

            found = next((one.version for one in metadata.distributions(name=name)), None)
            if found is None or not SpecifierSet(wanted).contains(found, prereleases=True):
                raise ImportError(
                    f"the module needs {name}{wanted}, but this host has {found or 'none'}: restart the "
                    "hosts with that version installed, or give a range in the project's dependencies"
                )
