"""Forms, diagrams and an engine for the tests of stuck paths."""

from __future__ import annotations

import json
import time
from contextlib import closing

from lxml import etree

from saanphaen.engine import Ports, ProcessEngine, StuckProblem, validate, with_layout
from saanphaen.engine.services.stuck_versions import StuckVersions
from saanphaen.engine.validation.stuck.constraints import solve_constraints
from saanphaen.engine.validation.stuck.findings import find_stuck_steps
from saanphaen.engine.validation.stuck.symbols import substituted
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process

YES = '=outcome = "yes"'
NO = '=outcome = "no"'


def strict_engine(url="sqlite://"):
    return closing(ProcessEngine.open(url, ports=Ports(refuse_stuck=True)))


def choice(key, *values, **more):
    options = [{"value": value, "label": value.title()} for value in values]
    return {"type": "radio", "key": key, "label": key, "values": options, "validate": {"required": True}, **more}


def form(name, *fields):
    return {f"{name}.form": json.dumps({"id": name, "components": fields}).encode()}


FORMS = (
    form("plain", {"type": "textarea", "key": "comment", "label": "Comment"})
    | form("two", choice("outcome", "yes", "no"))
    | form("three", choice("outcome", "yes", "no", "later"))
)


def stuck_in(engine, files):
    """Return the stuck paths of files that can be deployed."""
    with engine.reading() as read:
        problems = read.deployments.check_proposed({**FORMS, **files})
    assert [
        problem for problem in problems if problem.severity == "error" and not isinstance(problem, StuckProblem)
    ] == []
    return [problem for problem in problems if isinstance(problem, StuckProblem)]


def alternatives(built, join="parallel", split="exclusive", groups=None):
    """Add a decision whose two branches meet at `join`."""
    getattr(built.user_task("ask", name="Ask", form="two", groups=groups), split)("split")
    getattr(built.flow_if(YES).user_task("a", name="Accept", form="plain", groups=groups), join)("join")
    built.at("split").flow_if(NO).user_task("b", form="plain", groups=groups).to("join")
    return built.set("join", name="Both <done>").at("join")


def version(join, groups=None):
    return {"p.bpmn": with_layout(alternatives(process("p").start(), join, groups=groups).end().xml()), **FORMS}


def provincial_plan_with_dead_join():
    """Return the shipped plan with a parallel gateway where the alternative paths to the committee meet."""
    files = bundle("provincial-plan")
    return {**files, "provincial-plan.bpmn": joined_before(files["provincial-plan.bpmn"], "committee_resolution")}


def joined_before(xml, step):
    """Lead all flows into a step through a new parallel gateway named `injected`."""
    root = etree.fromstring(xml)
    (node,) = root.xpath("//*[@id=$id]", id=step)
    space = f"{{{etree.QName(node).namespace}}}"
    for flow in root.xpath("//*[@targetRef=$id]", id=step):
        flow.set("targetRef", "injected")
    node.addnext(etree.Element(f"{space}parallelGateway", id="injected", name="รวมเส้นทาง"))
    node.addnext(etree.Element(f"{space}sequenceFlow", id="injected_out", sourceRef="injected", targetRef=step))
    return without_layout(root)


def without_layout(root):
    etree.strip_elements(root, "{*}incoming", "{*}outgoing", "{*}BPMNDiagram")
    return etree.tostring(root)


def injected(process_id):
    """Yield the kind of fault, the changed element, and the files."""
    files = bundle(process_id)
    name = f"{process_id}.bpmn"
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


def search_time(engine, process_id):
    """Return the milliseconds of processor time that the search of a deployed process takes with empty caches."""
    with engine.reading() as read:
        version = read.deployments.latest(process_id).id
        versions = StuckVersions(read.deployments._tx)
        assert not versions.find(version)
        for cache in (find_stuck_steps, solve_constraints, substituted):
            cache.cache_clear()
        started = time.process_time()
        versions.find(version)
    return (time.process_time() - started) * 1000
