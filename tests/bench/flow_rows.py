"""The rows of flows: a flow that copies a topic, and one that makes an ordered ask for each record."""

import functools

from kafka_rows import KEYS, pipeline_row

COMMAND = "./dev bench streams"


def run_flow(runs, entity_type, topic, records, first, lanes):
    with runs.new_topic() as out:
        tables = runs.tables(entity_type, topic, {"copies": out}, receiver="table")
        tables[f"types.{entity_type}"]["workers"] = "partitions"
        runs.shoal_host.SHOAL = str(runs.build / "shoal")
        return runs.rate([runs.shoal_host.Host(tables, lanes)], records, first)


def compared(name, figure, floor, runs, sizes):
    runs.fill("copied", sizes.copied, KEYS)
    return [{**pipeline_row(name, figure, floor, ("copied", sizes.copied), sizes), "command": COMMAND}]


def copy_row(runs, sizes):
    return compared("flow_copy", functools.partial(run_flow, runs, "copying"), runs.transform, runs, sizes)


def ask_row(runs, sizes):
    asking, copying = (functools.partial(run_flow, runs, name) for name in ("asking", "copying"))
    return compared("flow_ask", asking, copying, runs, sizes)


ROWS = {"flow_copy": copy_row, "flow_ask": ask_row}
