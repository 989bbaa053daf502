"""The faults of shared_shards.py, while the shards of the aircraft are moved, pinned and placed by one
strategy after the other, good ones and bad ones."""

import functools
import itertools
import secrets
import tempfile

from cluster_year_case import PARTITIONS  # this puts the following modules on the path
from shared_shards import SHARDING, SharedShards, caught_up_standbys
from managed_shards import LEAST_LOAD_MODULE, TEST_MODULES, ManagedShards, modules

# A journal in Kafka keeps uploaded modules only if the hosts have a key.
MODULE_KEY = tempfile.NamedTemporaryFile("w", prefix="shoal-module-key-", encoding="ascii")
print(secrets.token_hex(32), file=MODULE_KEY, flush=True)


class ManagedYear(ManagedShards):
    tables = {
        "modules": [{"path": LEAST_LOAD_MODULE}, *modules("placing", "misbehaving")],
        "sharding": {**SHARDING, "plan_interval": "200ms", "plan_timeout": "3s", "cooldown": "500ms"},
    }
    node = {"accept_modules": True, "module_key_file": MODULE_KEY.name}
    types_with_standbys = ("aircraft", "account", "purse")  # the other types recover without one

    def is_settled(self):
        standbys = caught_up_standbys(self.running[0])
        return super().is_settled() and all(("aircraft", shard) in standbys for shard in range(PARTITIONS))

    def is_even(self, homes):
        """The other types keep `least-shards`."""
        return SharedShards.is_even(self, {key: home for key, home in homes.items() if key[0] != "aircraft"})

    def kill_coordinator(self):
        self.use_fickle("aircraft")
        coordinator = self.coordinator()
        with self.planning():
            self.story.append("a plan is under way")
            self.kill(coordinator)

    def use(self, strategy):
        """`corner` comes in two versions."""
        self.story.append(f"the aircraft have {strategy}")
        if strategy.startswith("corner"):
            self.insist(f"module load {TEST_MODULES}/{strategy}.so")
        self.insist(f"strategy use aircraft {strategy.partition('_')[0]}")

    def steer(self, strategy):
        pinned, moved = self.chance.sample(range(PARTITIONS), 2)
        pin, target = self.anyone().name, self.anyone().name
        self.use(strategy)
        self.story.append(f"shard {pinned} is pinned to {pin}, and {moved} moved to {target}")
        self.call("PUT", "/v1/shards/aircraft/pins", {"pins": {pin: [pinned]}})
        self.insist(f"shard move aircraft {moved} {target}")
        self.wait_homes("aircraft", lambda homes: homes[pinned] == pin)

    def faults(self, meanwhile):
        """Of each five faults, three begin while the strategy fails."""

        def managed(fault, strategy, word):
            self.steer(strategy)
            if word:
                self.misbehave("aircraft", word)
            fault()

        strategies = ["hashing", "corner_1", "corner_2", "ranges", "least-load", "least-shards"]
        words = ["crashes", None, "hangs", "eats-memory", None]
        rounds = zip(super().faults(meanwhile), itertools.cycle(strategies), itertools.cycle(words))
        return [functools.partial(managed, *each) for each in rounds]
