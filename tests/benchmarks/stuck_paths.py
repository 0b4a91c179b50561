"""Injects faults into the shipped diagrams and counts the refusals. Run `python -m tests.benchmarks.stuck_paths`."""

from __future__ import annotations

import sys
import time
from collections import Counter

from lxml import etree

from engine import validate
from engine.services.stuck_versions import StuckVersions
from engine.validation.stuck.constraints import solve
from engine.validation.stuck.findings import find_stuck
from engine.validation.stuck.symbols import substituted
from tests.support.stuck import joined_before, strict_engine, without_layout
from workflows.core.process_ids import ORDER
from workflows.definitions import bundle


def injected(process_id):
    """Yield the kind of fault, the changed element, and the files."""
    files, name = bundle(process_id), f"{process_id}.bpmn"
    process = validate(files).definitions[0].processes[0]
    for element in process.elements.values():
        if len(element.incoming) > 1 and element.kind != "parallelGateway":
            yield "join of alternatives", element.id, {**files, name: joined_before(files[name], element.id)}
        if element.default_flow:
            root = etree.fromstring(files[name])
            del root.xpath("//*[@id=$id]", id=element.id)[0].attrib["default"]
            (flow,) = root.xpath("//*[@id=$id]", id=element.default_flow)
            flow.getparent().remove(flow)
            yield "default flow deleted", element.id, {**files, name: without_layout(root)}


def main():
    made, refused = Counter(), Counter()
    with strict_engine() as engine:
        for process_id in ORDER:
            engine.deploy(bundle(process_id))
        for process_id in ORDER:
            with engine.reading() as read:
                version = read.deployments.latest(process_id).id
                versions = StuckVersions(read.deployments._tx)
                assert not versions.find(version)
                for cache in (find_stuck, solve, substituted):
                    cache.cache_clear()
                started = time.process_time()
                versions.find(version)
            sys.stdout.write(f"{process_id}: searched in {(time.process_time() - started) * 1000:.0f} ms of CPU time\n")
            for kind, element_id, files in injected(process_id):
                with engine.reading() as read:
                    problems = read.deployments.check_proposed(files, goes_back=True)
                found = [one for one in problems if one.severity == "error"]
                made[kind] += 1
                refused[kind] += bool(found)
                if len(found) != 1:
                    sys.stdout.write(f"  {kind} at {element_id}: {[(one.rule, one.element_id) for one in found]}\n")
    for kind, count in made.items():
        sys.stdout.write(f"{kind}: {refused[kind]} of {count} refused\n")


if __name__ == "__main__":
    main()
