"""No expression of a shipped or dialog-built diagram, in any released version, gains an incident on valid answers.

Every value may be absent, as on a first visit or after a skipped step, or blank, or set, as after a return. The only
exceptions are the values in `ALWAYS_SET`, which the application supplies to every case that reads them.
"""

import datetime as dt
import gzip
import json
import sqlite3
from contextlib import closing
from functools import cache
from itertools import product
from pathlib import Path

from saanphaen.engine import compile_expression, expressions_in
from saanphaen.engine.bpmn.reader import Limits, read
from saanphaen.engine.decisions import read_decisions
from saanphaen.engine.decisions.evaluation import decide_checked
from saanphaen.engine.feel import ADD_WORKING_DAYS, tree
from saanphaen.engine.feel.checked.faults import faults_in, path_text
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.workflows.budget.project_changes.approval_routes import Case, table_inputs
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.optional_variables import optional_variables

RELEASES = Path(__file__).parents[1] / "fixtures" / "releases"
BUILT_IN_THE_DIALOG = "purchase"
NOW = dt.datetime(2026, 1, 5, tzinfo=dt.UTC)
FUNCTIONS = {ADD_WORKING_DAYS: lambda day, _count, _unit: day}
ABSENT = object()
ALWAYS_SET = {
    *("unit", "level", "kind", "secretariat", "convener", "position", "due", "authority", "year_starts", "opens_at"),
    *("organisers", "requester", "recorders", "committee_position", "regional_position", "national_position"),
    *("role", "agency.role", "agency.unit", "participant.role", "participant.unit", "region.unit", "region.plans"),
    *("plans", "settled", "regions", "meeting.date", "formed.body", "formed.regions", "cut_off.at", "cut_off.passed"),
    *("joining.provinces", "joining.clusters", "provinces", "clusters", "arrival.settled", "plan.screened"),
    *("participant", "agency", "region", "plan", "plan.review", "review.outcome"),
    "joinings",  # A gateway tests it for null before the script counts it down.
}
BOOLEANS = {
    *("final", "asks", "late", "passed", "minor", "more", "objection", "unchanged", "screened", "signed", "announced"),
    *("needs_consultation", "consultation_owed", "substance_changed", "calls_for_projects", "has_call", "by_letter"),
    *("is_evaluation", "is_upgrade", "is_closed", "is_correction", "must_amend", "all_were_sent", "arrival.settled"),
}
NUMBERS = {"amount", "plan_total", "opinion_count", "joinings"}
MOMENTS = {"year_starts", "opens_at", "next_check"}
LISTS = {"plans", "settled", "regions", "provinces", "clusters"}


@cache
def released_bundles():
    bundles = {tuple(sorted(bundle(process_id).items())) for process_id in SHIPPED}
    for path in RELEASES.glob("*/*.db.gz"):
        content = bytearray(gzip.decompress(path.read_bytes()))
        content[18:20] = b"\1\1"  # A database in memory cannot use a write-ahead log.
        with closing(sqlite3.connect(":memory:")) as database:
            database.deserialize(bytes(content))
            for version, key in database.execute("SELECT id, key FROM bpm_process_definition").fetchall():
                if key in (*SHIPPED, BUILT_IN_THE_DIALOG):
                    files = "bpm_bundle_file JOIN bpm_resource USING (sha256) WHERE definition_id = ? ORDER BY name"
                    bundles.add(tuple(database.execute(f"SELECT name, content FROM {files}", (version,))))
    return bundles


def steering_expressions(process):
    """Return the expressions that choose a path, and the mappings and scripts whose results they read."""
    labels = ("mapping", "task name", "script", "correlation key", "output element")
    steering = {
        (setting, text) for _, setting, text in expressions_in(process) if not any(word in setting for word in labels)
    }
    results = [
        (mapping.target, mapping.source.text)
        for step in process.elements.values()
        for mapping in (*step.inputs, *step.outputs)
        if mapping.source.is_feel
    ]
    results += [
        (step.script.result_variable, step.script.expression.text) for step in process.elements.values() if step.script
    ]
    while True:
        names = {name for _, text in steering for name in compile_expression(text).may_read}
        feeding = {("result", text) for target, text in results if target in names}
        if feeding <= steering:
            return steering
        steering |= feeding


def valid_values(path, expression):
    name = path.rpartition(".")[2]
    if {path, name} & BOOLEANS:
        values = [True, False]
    elif name in NUMBERS:
        values = [0, 900_000]
    elif name in MOMENTS:
        values = ["2026-10-01T08:30:00+07:00"]
    elif path == "plan.review":
        values = [{"outcome": "approve", "final": True}]
    elif name in LISTS:
        values = [[], [{"name": "a plan"}]]
    elif f"in {path} satisfies" in expression.text:
        values = [[{"outcome": "approve"}], [{"outcome": "return"}, None]]
    else:
        literals = (part.value for part in tree.walk_nodes(expression.tree) if isinstance(part, tree.Literal))
        values = ["other", *(value for value in literals if isinstance(value, str))]
    return values if path in ALWAYS_SET else [*values, None, ABSENT]


def valid_cases(expression):
    """Yield every combination of valid values, or for a form's many answers, all absent, all blank and all given."""
    written = {path_text(part) for part in tree.walk_nodes(expression.tree)}
    paths = sorted(
        path
        for path in written
        if path.partition(".")[0] in expression.names | expression.like_functions
        and path not in expression.unknown_functions
        and not any(other.startswith(f"{path}.") for other in written)
    )
    options = [valid_values(path, expression) for path in paths]
    is_context = isinstance(expression.tree, tree.Context)
    combinations = ([values[index % len(values)] for values in options] for index in (0, -1, -2))
    for values in combinations if is_context else product(*options):
        variables = {}
        for path, value in zip(paths, values, strict=True):
            *owners, name = path.split(".")
            if value is not ABSENT:
                holder = variables
                for owner in owners:
                    holder = holder.setdefault(owner, {})
                holder[name] = value
        yield variables


def gained_incidents(setting, text, optional):
    expression = compile_expression(text)
    for variables in valid_cases(expression):
        value = expression.evaluate(variables, now=NOW, zone=dt.UTC, functions=FUNCTIONS, names_are_variables=True)
        always_failed = value is None and setting in ("condition", "timer", "input collection", "candidate groups")
        evaluation = Evaluation(variables, NOW, dt.UTC, FUNCTIONS)
        evaluation.optional = optional
        if not always_failed:
            yield from (fault.reason for _, fault in faults_in(expression.evaluate_checked(evaluation)))


def processes_in(files):
    return [process for name, xml in files if name.endswith(".bpmn") for process in read(xml, name).processes]


def test_no_released_version_gains_an_incident_on_valid_answers():
    checks = set()
    for files in released_bundles():
        forms = {json.loads(content)["id"]: content for name, content in files if name.endswith(".form")}
        for process in processes_in(files):
            optional = optional_variables(process, forms)
            checks |= {(process.id, *expression, optional) for expression in steering_expressions(process)}

    gained = {(process_id, check[1], reason) for process_id, *check in checks for reason in gained_incidents(*check)}

    assert {process_id for process_id, *_ in checks} >= {"provincial-plan", "national-review", BUILT_IN_THE_DIALOG}
    assert sorted(gained) == []


def test_no_table_that_a_released_version_calls_gains_an_incident():
    called = {
        (step.decision.decision_id.text, tuple(file for file in files if file[0].endswith(".dmn")))
        for files in released_bundles()
        if any(b"calledDecision" in content for _, content in files)
        for process in processes_in(files)
        for step in process.elements.values()
        if step.decision is not None
    }
    assert {decision_id for decision_id, _ in called} == {"saanphaen-change-authority"}

    for (decision_id, tables), case, amount in product(called, Case, (0, 10**6, 10**12)):
        files = read_decisions(dict(tables), Limits()).files.values()
        (decision,) = filter(None, (file.decidable(decision_id) for file in files))
        inputs = table_inputs("TH-55", case, amount)
        outcome, value = decide_checked(decision, files, inputs, Evaluation(inputs, NOW, dt.UTC, None))
        assert (outcome.failures, list(faults_in(value))) == ((), [])
