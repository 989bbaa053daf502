"""The rows of the group `python` that run the recipes for batched inference and for a read model."""

import itertools
import json
import pathlib
import random
import re
import tempfile
import time

import recipes
from kafka_rows import measure_in_turn
from kafka_runs import PARTITIONS, outputs_acknowledged
from postgres import Postgres
from rows import row
from steady_rows import cpu_seconds

COMMAND = "./dev bench python"
PAYMENTS, UNBATCHED_PAYMENTS, CARDS = 60_000, 4_000, 5_000
CHANGES, ACCOUNTS, BATCH_RECORDS = 300_000, 100_000, 1_000
ASK = re.compile(r"ctx\.ask\(.*?days=1\)\)", re.S)
CALL = "self.scored(ctx, float(MODEL.predict_proba([row])[0, 1]), payment.id)"


def scoring_rate(runs, main, count):
    """Records per processor second. The first quarter is not measured."""
    suffix, draw = f"-{next(runs.numbers)}", random.Random(1)
    runs.topics.create(runs.bootstrap, {f"payments{suffix}": PARTITIONS, f"risks{suffix}": PARTITIONS})
    payments = [
        (f"c{draw.randrange(CARDS)}", json.dumps({"id": str(id), "cents": int(draw.lognormvariate(7, 1))}))
        for id in range(count)
    ]
    journal = {"log": "kafka", "kafka_topic_prefix": f"fraud{suffix}-"}
    with recipes.host(main, runs.bootstrap, suffix, journal=journal) as host:
        host.start_ready()
        used = []
        for begin, end in ((0, count // 4), (count // 4, count)):
            runs.topics.produce(runs.bootstrap, f"payments{suffix}", payments[begin:end], "consistent_random")
            host.wait(lambda end=end: outputs_acknowledged(host) == end, "all are scored", 300, every=0.1)
            used.append(cpu_seconds(host.process))
    return (count - count // 4) / (used[1] - used[0])


def inference_row(name, runs, count):
    with tempfile.TemporaryDirectory() as batched, tempfile.TemporaryDirectory() as unbatched:
        mains = [recipes.save("batched-inference", folder) / "fraud.py" for folder in (batched, unbatched)]
        for main in mains:
            recipes.train(main.parent)
        source, replacements = ASK.subn(CALL, mains[1].read_text(encoding="utf-8"))
        assert replacements == 1
        mains[1].write_text(source, encoding="utf-8")
        variants = {
            "unbatched": lambda: scoring_rate(runs, mains[1], UNBATCHED_PAYMENTS),
            "batched": lambda: scoring_rate(runs, mains[0], PAYMENTS),
        }
        found = measure_in_turn(variants, name, count)
    return row(name, "records/CPU s", [list(zip(found["batched"], found["unbatched"], strict=True))], COMMAND)


def statements(main, changes):
    """The recipe's statement for each batch, with literal arrays."""
    upsert = re.search(r'UPSERT = """(.*?)"""', main.read_text(encoding="utf-8"), re.S)[1]
    for begin in range(0, len(changes), BATCH_RECORDS):
        rows = {change[0]: change for change in changes[begin : begin + BATCH_RECORDS]}
        statement = upsert
        for number, column in enumerate(zip(*rows.values(), strict=True), 1):
            array = ",".join("NULL" if value is None else str(value) for value in column)
            statement = statement.replace(f"${number}::", f"'{{{array}}}'::")
        yield statement + ";"


def read_model_row(name, runs, count):
    draw, numbers = random.Random(1), itertools.count()
    changes = [
        (
            f"a{draw.randrange(ACCOUNTS)}",
            offset,
            *((f"owner-{offset}", offset) if offset % 50 else (None, None)),
        )
        for offset in range(CHANGES)
    ]
    last = {id: cents for id, _, _, cents in changes}
    wanted = [[str(sum(cents is not None for cents in last.values())), str(sum(filter(None, last.values())))]]
    records = [
        (id, owner and json.dumps({"owner": owner, "cents": cents})) for id, _, owner, cents in changes
    ]

    def checked(write):
        database.psql("TRUNCATE account_rows; CHECKPOINT")
        rate = write()
        assert database.psql("SELECT count(*), sum(cents) FROM accounts") == wanted
        return rate

    def with_psql():
        first = len(script) // 4
        database.psql("".join(script[:first]))
        began = time.perf_counter()
        database.psql("".join(script[first:]))
        return (CHANGES - first * BATCH_RECORDS) / (time.perf_counter() - began)

    def with_host():
        suffix = f"-{next(numbers)}"
        runs.topics.create(runs.bootstrap, {f"accounts{suffix}": PARTITIONS})
        runs.topics.produce(runs.bootstrap, f"accounts{suffix}", records)
        return runs.rate([recipes.host(main, runs.bootstrap, suffix)], CHANGES, CHANGES // 4)

    with Postgres() as database, tempfile.TemporaryDirectory() as folder:
        database.psql(recipes.schema())
        main = recipes.save("read-model", pathlib.Path(folder)) / "accounts.py"
        script = list(statements(main, changes))
        variants = {"psql": lambda: checked(with_psql), "host": lambda: checked(with_host)}
        found = measure_in_turn(variants, name, count)
    return row(name, "records/s", [list(zip(found["host"], found["psql"], strict=True))], COMMAND)
