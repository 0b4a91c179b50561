"""An assignment that names nobody creates an incident in every dialect, and lists of candidates are flattened."""

from contextlib import closing

import pytest

from saanphaen.engine import DeploymentRejected, ProcessEngine
from tests.support.engine.bpmn import process

FILE = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="urn:test">
<process id="p" isExecutable="true"><startEvent id="s"/><userTask id="t" {}</userTask><endEvent id="e"/>
<sequenceFlow id="a" sourceRef="s" targetRef="t"/><sequenceFlow id="b" sourceRef="t" targetRef="e"/>
</process></definitions>"""
ROLE = (
    "><{0}><resourceAssignmentExpression><formalExpression>{1}</formalExpression></resourceAssignmentExpression></{0}>"
)
JAVA = ("http://camunda.org/schema/1.0/bpmn", "http://flowable.org/bpmn", "http://activiti.org/bpmn")


def drawn(task):
    return {"p.bpmn": FILE.format(task).encode()}


def java(setting, expression, namespace=JAVA[0]):
    return drawn(f'xmlns:x="{namespace}" x:{setting}="{expression}">')


def jbpm(name, value):
    specification = f'<ioSpecification><dataInput id="input" name="{name}"/></ioSpecification>'
    association = f"<dataInputAssociation>{value}<targetRef>input</targetRef></dataInputAssociation>"
    task = f'xmlns:x="http://www.jboss.org/drools" x:taskName="t">{specification}{association}'
    return with_before_start(drawn(task), '<property id="_who" name="who"/>')


def with_before_start(files, xml):
    return {"p.bpmn": files["p.bpmn"].replace(b"<startEvent", f"{xml}<startEvent".encode())}


def spiff_lane(name):
    lanes = f'<laneSet><lane id="l" name="{name}"><flowNodeRef>t</flowNodeRef></lane></laneSet>'
    file = with_before_start(drawn(">"), lanes)["p.bpmn"]
    return {"p.bpmn": file.replace(b' id="d"', b' xmlns:x="http://spiffworkflow.org/bpmn/schema/1.0/core" id="d"')}


def native(**settings):
    return process("p").start().user_task("t", **settings).end().file()


@pytest.fixture
def engine():
    with closing(ProcessEngine.open("sqlite://")) as engine:
        yield engine


@pytest.mark.parametrize(
    "files",
    [
        *(native(**{setting: "=who"}) for setting in ("assignee", "users", "groups")),
        native(assignee="ann", groups="=who"),
        *(
            java(setting, "${who}", one)
            for setting in ("assignee", "candidateUsers", "candidateGroups")
            for one in JAVA
        ),
        java("candidateGroups", "${who},${who}"),
        drawn(ROLE.format("humanPerformer", "${who}")),
        drawn(ROLE.format("potentialOwner", "group(${who})")),
        *(jbpm(name, "<sourceRef>_who</sourceRef>") for name in ("ActorId", "GroupId")),
        jbpm("GroupId", "<assignment><from>#{who}</from><to>input</to></assignment>"),
    ],
)
def test_an_unusable_value_creates_an_incident_that_a_correction_resolves(engine, files):
    engine.deploy(files)
    for value in (None, "", " ", [], [[""]], [None], True, 1.5, {"id": "ann"}):
        run = engine.start("p", {"who": value}).id
        assert (engine.tasks(instance_id=run), [one.element_id for one in engine.incidents()]) == ([], ["t"]), value

        engine.set_variables(run, {"who": "ann"})

        (task,) = engine.tasks(instance_id=run)
        assert {task.assignee, *task.candidate_users, *task.candidate_groups} - {None} == {"ann"}
        assert engine.incidents() == []


@pytest.mark.parametrize(
    ("files", "groups"),
    [
        (native(groups='=[offices, "chair", offices]'), ("water", "roads", "chair")),
        (
            java("candidateGroups", "${offices}, head_${unit},${unit},${pair}"),
            ("water", "roads", "head_7", "7", "a", "b"),
        ),
        (drawn(ROLE.format("potentialOwner", "group(${offices}), chair")), ("water", "roads", "chair")),
        (native(assignee="=nobody", users="=nobody", groups="chair"), ("chair",)),
        (native(), ()),
    ],
)
def test_candidates(engine, files, groups):
    engine.deploy(files)
    engine.start("p", {"offices": ["water", ["roads"]], "unit": 7, "pair": "a,b", "nobody": None})

    assert [task.candidate_groups for task in engine.tasks()] == [groups]


def test_a_migration_does_not_open_a_task_to_everyone(engine):
    engine.deploy(native(groups="chair"))
    run = engine.start("p").id
    engine.deploy(native(groups="=missing"))

    verdict = engine.try_migration(engine.plan_migration("p", 1, 2), run)

    assert [one.element_id for one in verdict.obstacles] == ["t"]


@pytest.mark.parametrize(
    "files",
    [
        jbpm("ActorId", "<sourceRef>undeclared</sourceRef>"),
        jbpm("ActorId", "<sourceRef>_who</sourceRef><transformation>who.boss()</transformation>"),
        jbpm("ExcludedOwnerId", "<sourceRef>_who</sourceRef>"),
        jbpm("SwimlaneActorId", "<sourceRef>_who</sourceRef>"),
        java("candidateGroups", "managers", "https://example.org/another-engine"),
        drawn(ROLE.format("potentialOwner", "the managers").replace("formalExpression", "expression")),
        spiff_lane("Process Initiator"),
    ],
)
def test_an_assignment_that_cannot_be_evaluated_is_refused(engine, files):
    with pytest.raises(DeploymentRejected) as refused:
        engine.deploy(files)

    assert ("t", "lost_assignment") in {(problem.element_id, problem.rule) for problem in refused.value.problems}


def test_a_lane_of_spiffworkflow_names_the_candidate_group(engine):
    engine.deploy(spiff_lane("Finance, North"))
    engine.start("p")

    assert [task.candidate_groups for task in engine.tasks()] == [("Finance, North",)]
