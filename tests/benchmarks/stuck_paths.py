"""Injects faults into the shipped diagrams and counts the refusals. Run `python -m tests.benchmarks.stuck_paths`."""

from __future__ import annotations

import sys
import time
from collections import Counter

from lxml import etree

from engine import validate
from tests.support.stuck import joined_before, strict_engine, stuck_in, without_layout
from workflows.definitions import ORDER, bundle


def injected(process_id):
    """Yield the kind of fault, the element that should be reported, and the files."""
    files, name = bundle(process_id), f"{process_id}.bpmn"
    process = validate(files).definitions[0].processes[0]
    for element in process.elements.values():
        if len(element.incoming) > 1 and element.kind != "parallelGateway":
            yield "join of alternatives", element.id, {**files, name: joined_before(files[name], element.id)}
        if element.default_flow:
            root = etree.fromstring(files[name])
            del root.xpath("//*[@id=$id]", id=element.id)[0].attrib["default"]
            (flow,) = root.xpath("//*[@id=$id]", id=element.default_flow)
            etree.SubElement(flow, flow.tag.replace("sequenceFlow", "conditionExpression")).text = "=false"
            yield "default flow disabled", element.id, {**files, name: without_layout(root)}


def main():
    made, refused = Counter(), Counter()
    with strict_engine() as engine:
        for process_id in ORDER:
            engine.deploy(bundle(process_id))
        for process_id in ORDER:
            started = time.process_time()
            with engine.reading() as read:
                read.deployments.check(bundle(process_id))
            checked = time.process_time()
            assert not stuck_in(engine, bundle(process_id))
            extra = time.process_time() - checked - (checked - started)
            sys.stdout.write(f"{process_id}: the search adds {extra * 1000:.0f} ms of CPU time\n")
            for kind, element_id, files in injected(process_id):
                found = stuck_in(engine, files)
                made[kind] += 1
                refused[kind] += bool(found)
                if len(found) != 1:
                    sys.stdout.write(f"  {kind} at {element_id}: {len(found)} findings\n")
    for kind, count in made.items():
        sys.stdout.write(f"{kind}: {refused[kind]} of {count} refused\n")


if __name__ == "__main__":
    main()
