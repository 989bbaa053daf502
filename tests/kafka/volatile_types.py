"""A test makes durable exactly the types that it is about. This file gives all others `durability = "none"`,
so that a host needs no journal for the types that merely share a module with them."""

import pathlib
import re

# The types of the modules, by the file's name, or by its first word if all variants have the same types.
TYPES = {
    "aircraft": "aircraft",
    "airport": "alert airport",
    "alarms": "count events ledger",
    "bank": "purse chest",
    "blocked": "stage pooled service peer",
    "bystander_bench": "bystander",
    "canary_bench": "aircraft",
    "catalog": "bare stated evented",
    "census": "stated plain copied blocking evented seeder opaque",
    "changes": (
        "renamed_field new_field field_type codec unit enumerators element_field key_type row_field "
        "row_type collection_name collection_kind new_row_field reminder_payload timer_payload event_field"
    ),
    "checkout": "order",
    "clicks": "user region",
    "compat_meter": "meter",
    "compat_shelf": "shelf",
    "configured": "configured configured-second",
    "connected-car": "car speed-model",
    "delays": "departures worst-hour late-aircraft",
    "departures": "aircraft airport",
    "depot": "depot clerk ledger caller",
    "diary": "diary board",
    "distributed-data": "distributed-data distributed-data-key",
    "durable": "account register",
    "echo": "echo",
    "endless_schema": "endless_schema",
    "enrich": "enrich aircraft",
    "entries": "desk relay book",
    "everything": "everything",
    "fares": "by-driver driver best",
    "fleet": "airport aircraft",
    "flows": "flow blocking lookup",
    "fragile": "fragile relay",
    "gate": "gate pooled",
    "good": "good",
    "held": "first second third service",
    "hoard": "hoard",
    "hops": "plain durable blocking",
    "http": "http",
    "job_bench": "stats once recent rekey small large soon tomorrow never pooled",
    "kafka_bench": "counted copied relayed rekeyed table enriched copying asking timed",
    "large_bench": "table dedup",
    "later_hops": "plain durable blocking",
    "listener": "echo",
    "local_bench": "counter ledger asker",
    "logbook": "aircraft",
    "meters": "meter",
    "mirror": "mirror",
    "model-serving": "model model-loader forecast",
    "nexmark": "q0 q1 q2 q3 q5 q5-group q5-winner q7 q7-winner q8 q11 q11-bidder",
    "offset_store": "kept",
    "operators": "airport shift recovery",
    "order-lookup": "order customer",
    "orders": "order",
    "other": "other",
    "overload": "slow driver",
    "payments": "card merchant",
    "planted": "plain ledger pooled joined",
    "probe": "probe",
    "purse": "plain stated copied pooled evented gate book diary",
    "rate-limit": "rate-limit",
    "registry_relay": "relay",
    "rehearsed": "aircraft",
    "reminded": "diary pad",
    "replica_bench": "model writer probe joined",
    "replicas": "model loader reader slow-reader watcher slow-watcher carrier tail",
    "rounds": "tally viewer",
    "routes": "plane route",
    "same_number_1": "free_carrier_name_given",
    "same_number_2": "green_hangar_account_filled",
    "scores": "score ledger number relay",
    "scoring": "model loader lane-loader scorer",
    "script": "script blocking",
    "sensors": "summarizer doubler",
    "shapes": "shapes hidden",
    "sharding_bench": "target driver",
    "shopping-cart": "cart popularity",
    "siren": "siren",
    "stages": "script diary board",
    "stream-patterns": "copy split deduplicate seen",
    "swap_bench": "vehicle",
    "table": "row loader",
    "tally": "tally",
    "throwing_canary_bench": "aircraft",
    "ticker": "ticker ticker-state ticker-events ticker-local ticker-blocking",
    "till": "till",
    "timed_stages": "feeder first second",
    "tolls": "booth ferry road",
    "topic": "topic",
    "trips": "stop driver",
    "trouble": "trouble trouble-blocking",
    "utility": "account ledger tariff intake hold vault meter district",
    "wallet": "wallet purse",
    "watched": "plain stated blocking evented",
    "watcher": "watcher",
    "word-count": "line word",
    "worker_bench": "beacon",
}


def types_of(path):
    name = pathlib.Path(path).stem
    return TYPES.get(name, TYPES.get(re.split("[-_]", name)[0], "")).split()


def with_volatile_types(tables):
    """Returns the tables with "none" for each type that they name or load, unless it has a durability."""
    names = {name for module in tables.get("modules", []) for name in types_of(module.get("path", ""))}
    names |= {source["type"] for source in tables.get("sources", []) if "type" in source}
    names |= {key.split(".")[1] for key in tables if key.startswith("types.")}
    nested = tables.get("types", {})
    result = dict(tables)
    if nested:
        result["types"] = {name: {"durability": "none", **table} for name, table in nested.items()}
    added = {}
    for key in sorted(f"types.{name}" for name in names - nested.keys()):
        (result if key in tables else added)[key] = {"durability": "none", **tables.get(key, {})}
    return added | result  # some tests append keys to the last table
