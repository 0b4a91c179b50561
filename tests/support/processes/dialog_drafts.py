"""A travel request, and random edits of a draft with the step dialog."""

import datetime as dt
import json
from dataclasses import replace
from itertools import pairwise

from saanphaen.workflows.core.calendar.late_choice import LateAction
from saanphaen.workflows.processes.step_edits import (
    CORRECTION,
    UNIT,
    Condition,
    NewStep,
    SelectedStep,
    UnitDue,
    change_step,
    insert_step,
    read_step,
    remove_step,
    returns_for_existing_approval,
    returns_for_new_approval,
)
from tests.support.speedups.sampling import rounds

FILE = "trip.bpmn"
OPTIONS = [{"label": value, "value": value} for value in ("bus", "train", "air")]
FIELDS = [
    {"type": "number", "key": "amount", "validate": {"min": -1}},
    {"type": "checkbox", "key": "abroad"},
    {"type": "textfield", "key": "สถานที่"},
    {"type": "datetime", "subtype": "date", "key": "leaves"},
    {"type": "select", "key": "vehicle", "values": OPTIONS},
    {"type": "checklist", "key": "tickets", "values": OPTIONS},
]
TRIP = {
    FILE: b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="urn:trip"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><process id="trip" name="Trip" isExecutable="true">
    <startEvent id="start"/><userTask id="ask" name="Ask"><extensionElements><zeebe:userTask/>
    <zeebe:formDefinition formId="ask"/><zeebe:assignmentDefinition candidateGroups='="province_strategy@" + unit'/>
    </extensionElements></userTask><endEvent id="end"/><sequenceFlow id="a" sourceRef="start" targetRef="ask"/>
    <sequenceFlow id="b" sourceRef="ask" targetRef="end"/></process></definitions>""",
    "ask.form": json.dumps({"id": "ask", "type": "default", "components": FIELDS}).encode(),
}
PLACE = 'a" and b, <c> \\'
ANSWERS = {"amount": 500, "สถานที่": PLACE, "leaves": dt.date(2027, 3, 1), "vehicle": "bus", "tickets": ["air"]}
IN_LAMPANG = Condition(UNIT, "in", ("TH-52",))
HOLDS = {
    IN_LAMPANG: True,
    Condition(UNIT, "not in", ("TH-52", "TH-55")): False,
    Condition("amount", ">", ("499.5",)): True,
    Condition("amount", "<", ("500",)): False,
    Condition("amount", "in", ("-1", "500")): True,
    Condition("abroad", "in", ("true",)): False,
    Condition("abroad", "in", ("false",)): True,
    Condition("สถานที่", "in", (PLACE,)): True,
    Condition("leaves", ">=", ("2027-03-01",)): True,
    Condition("vehicle", "not in", ("air",)): True,
    Condition("vehicle", "in", ("train", "bus")): True,
    Condition("tickets", "in", ("train", "air")): True,
}
ROLES = ("governor", "deputy_governor", "province_office_head", "nesdc")


# Each shape lists its paths from the gateway `split` to the gateway `join`.
SHAPES = {
    "plain": ("split hotel join", "split car join"),
    "nested": ("split car join", "split inner_split hotel inner_join join", "inner_split meal inner_join"),
    "two joins": ("split car join", "split hotel inner_join join", "split meal inner_join"),
    "two splits": ("split car join", "split inner_split hotel join", "inner_split meal join"),
    "shared gateway": (
        "split car inner_split hotel join",
        "split seat inner_split meal join",
    ),
}


def tasks_of(shape):
    return sorted({key for path in SHAPES[shape] for key in path.split() if not key.endswith(("split", "join"))})


def with_parallel_steps(files, shape="plain"):
    """Return the request with steps side by side. Each step has a text field with the step's ID as its key."""
    task = """<userTask id="{0}" name="{0}"><extensionElements><zeebe:userTask/><zeebe:formDefinition formId="{0}"/>
    <zeebe:assignmentDefinition candidateGroups='="province_office_head@" + unit'/></extensionElements></userTask>"""
    flows = [pair for path in (*SHAPES[shape], "join end") for pair in pairwise(path.split())]
    gateways = sorted({source for source, _target in flows} - set(tasks_of(shape)))
    block = [
        'targetRef="split"/>',
        *(f'<parallelGateway id="{key}"/>' for key in gateways),
        *map(task.format, tasks_of(shape)),
        *(
            f'<sequenceFlow id="{source}_{target}" sourceRef="{source}" targetRef="{target}"/>'
            for source, target in flows
        ),
    ]
    forms = {
        f"{key}.form": json.dumps({"id": key, "type": "default", "components": [{"type": "textfield", "key": key}]})
        for key in tasks_of(shape)
    }
    diagram = files[FILE].replace(b'targetRef="end"/>', "".join(block).encode())
    return {**files, FILE: diagram, **{name: form.encode() for name, form in forms.items()}}


def with_field(files, key, **changes):
    """Return the files with other settings for a field of the request. Without any, the field is removed."""
    form = json.loads(files["ask.form"])
    fields = [
        field | changes if field["key"] == key else field
        for field in form["components"]
        if changes or field["key"] != key
    ]
    return {**files, "ask.form": json.dumps(form | {"components": fields}).encode()}


def random_step(random, kind, conditions, return_targets, late_choices):
    role, *others = random.sample(ROLES, random.randint(1, 3))
    only_if = tuple(
        {condition.subject: condition for condition in random.sample(conditions, random.randint(0, 2))}.values()
    )
    step = NewStep(f"Step {random.random()}", role, other_roles=tuple(others), only_if=only_if)
    if kind == "notice":
        return replace(step, notice=f'<A> "notice"\n{random.random()}')
    dues = ("", "working-days:3", "calendar-days:10", *(["months:1"] if late_choices else []))
    step = replace(
        step,
        due=random.choice(dues),
        unit_dues=(UnitDue(("TH-52", "TH-55"), random.choice(dues)),) * random.randint(0, 1),
        everyone=bool(others) and random.random() < 0.6,
        approval=kind == "approval",
        allow_requester=kind == "approval" and random.random() < 0.3,
        return_to=random.choice(list(return_targets) or [""]) if kind == "approval" else "",
    )
    # A national office's task lies in no province, and a task is not passed to those who have it.
    is_national = "nesdc" in (step.roles if step.everyone else step.roles[:1])
    possible = [
        choice
        for choice in late_choices
        if choice.role in {"", "nesdc"} or not is_national
        if choice.action is not LateAction.PASS or choice.role not in step.roles
    ]
    return replace(step, if_late=random.choice(possible)) if possible and step.can_be_late else step


def random_draft(random, files, file, places, conditions, *, late_choices=()):
    """Insert, change and remove steps. Check that they read back, and return the files and the steps by ID."""
    steps = {}
    for _ in range(5 if file == FILE else rounds(2, 5)):
        action = random.choice(("insert", "insert", "insert", "change", "change", "remove")) if steps else "insert"
        if action == "remove":
            key = random.choice(list(steps))
            if key not in {step.return_to for step in steps.values()}:
                files = remove_step(files, file, key).files
                del steps[key]
            continue
        if action == "change":
            key = random.choice(list(steps))
            kind = "notice" if steps[key].notice else "approval" if steps[key].approval else "task"
            new = random_step(
                random, kind, conditions, returns_for_existing_approval(SelectedStep(files, file, key)), late_choices
            )
            edit = change_step(files, file, key, new)
        else:
            side, key = random.choice([*places, *((side, key) for key in steps for side in ("before", "after"))])
            targets = returns_for_new_approval(SelectedStep(files, file, key), before=side == "before")
            new = random_step(
                random, random.choice(("approval", "approval", "task", "notice")), conditions, targets, late_choices
            )
            edit = insert_step(files, file, new, **{side: key})
        files = edit.files
        stored = read_step(files, file, edit.step).step
        assert stored == (replace(new, return_to=stored.return_to) if new.return_to == CORRECTION else new)
        steps[edit.step] = stored
    for key, step in steps.items():
        assert read_step(files, file, key).step == step
        assert change_step(files, file, key, step).files == files
    return files, steps
