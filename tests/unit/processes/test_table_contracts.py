"""A table that the application could not evaluate is refused at deployment."""

from __future__ import annotations

from pathlib import Path

import pytest

from saanphaen.engine import GATE_RULES, DecisionGrids, validate
from saanphaen.workflows.budget.action_plans.rules.envelope import EnvelopeRange, range_from_table
from saanphaen.workflows.budget.project_changes.values import Case
from saanphaen.workflows.organization.translations.catalogue import SHIPPED_CATALOGUE
from saanphaen.workflows.processes import definitions
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS
from saanphaen.workflows.processes.decision_tables.evaluation import CompiledDecisionTable
from saanphaen.workflows.processes.deploy_rules.table_contracts import (
    DECISION_MISTAKES,
    contract_problems,
    table_contracts,
)

FILES = definitions.bundle("action-plan") | definitions.bundle("project-change")


def refusals(files):
    return {one.rule for one in validate(files, rules=[table_contracts]).errors if one.rule.startswith("table_")}


@pytest.mark.parametrize(
    ("key", "old", "new", "rule"),
    [
        ("saanphaen-eligibility", 'decision id="saanphaen-eligibility"', 'decision id="other"', "table_missing"),
        ("saanphaen-eligibility", "</definitions>", "", "table_missing"),
        ("saanphaen-eligibility", "<text>handouts<", "<text>handout<", "table_unknown_input"),
        ("saanphaen-eligibility", "&lt; 500000", "&lt; today().year", "table_unknown_input"),
        ("saanphaen-eligibility", 'typeRef="boolean"/>', 'typeRef="number"/>', "table_output_missing"),
        ("saanphaen-readiness", '"land"</text>', "</text>", "table_output_missing"),
        ("saanphaen-eligibility", "amount / 100", "works", "table_fails"),
        ("saanphaen-envelope", ">150<", ">250<", "table_fails"),
        ("saanphaen-envelope", '>"cluster"<', '>"region"<', "table_cell_misfits_field"),
        ("saanphaen-change-authority", "<text>4<", "<text>7<", "table_fails"),
    ],
)
def test_a_broken_table_is_refused(key, old, new, rule):
    name = f"{key}.dmn"
    assert refusals(FILES | {name: FILES[name].replace(old.encode(), new.encode())}) == {rule}


@pytest.mark.parametrize(
    ("key", "old", "new", "typo", "allowed"),
    [
        ("change-authority", '>"regional"<', '>"regoinal"<', "regoinal", '"committee", "regional", "national"'),
        ("change-authority", '"national"', '"cabinet"', "cabinet", '"committee", "regional", "national"'),
        ("change-authority", 'name="authority"', 'name="authorityy"', "authorityy", "authority"),
        ("eligibility", 'name="blocks"', 'name="blockz"', "blockz", "message, blocks, remedy"),
        ("readiness", 'name="topic"', 'name="topik"', "topik", "topic, message, blocks"),
        ("envelope", 'name="most_percent"', 'name="max_percent"', "max_percent", "least_percent, most_percent"),
    ],
)
def test_a_misspelt_output_is_refused_by_name_with_the_allowed_ones(key, old, new, typo, allowed):
    name = f"saanphaen-{key}.dmn"
    files = FILES | {name: FILES[name].replace(old.encode(), new.encode())}

    found = [problem for problem in validate(files, rules=[table_contracts]).problems if problem.file == name]

    assert {(problem.severity, problem.facts["text"], problem.facts["allowed"]) for problem in found} == {
        ("error", typo, allowed)
    }
    assert len({problem.element_id for problem in found}) == len(found)


def test_a_misspelt_optional_output_is_a_warning_and_an_added_output_is_none():
    def findings(output):
        data = FILES["saanphaen-eligibility.dmn"].replace(b'name="remedy"', b'name="%s"' % output)
        return [(problem.rule, problem.severity) for problem in contract_problems("saanphaen-eligibility", data)]

    assert findings(b"remdey") == [("decision_output_column", "warning")]
    assert findings(b"owner") == []


def test_the_blocking_mistakes_are_warnings_of_the_engine_so_that_older_files_still_deploy():
    assert {GATE_RULES[code].severity for code in DECISION_MISTAKES} == {"warning"}


def test_the_legend_explains_every_case_of_a_project_change():
    meanings = CONTRACTS["saanphaen-change-authority"].meanings
    assert list(meanings["change_case"]) == [str(int(case)) for case in Case]
    assert all(SHIPPED_CATALOGUE.find(text) for codes in meanings.values() for text in codes.values())


def test_the_shipped_tables_pass_and_cannot_be_left_out():
    assert refusals(FILES) == set()
    assert refusals({name: data for name, data in FILES.items() if name != "saanphaen-readiness.dmn"}) == {
        "table_missing"
    }


def test_shipped_decisions_leave_ordinary_ids_to_the_offices():
    files = Path(definitions.__file__).parent.rglob("*.dmn")
    ids = [grid.id for file in files for grid in DecisionGrids(file.read_bytes()).grids()]
    assert {key.partition("-")[0] for key in ids} == {"saanphaen"}


def test_every_input_has_an_english_label():
    inputs = [one for contract in CONTRACTS.values() for one in contract.inputs.values()]
    assert [
        text for one in inputs for text in (one.label, *one.choices.values()) if not SHIPPED_CATALOGUE.find(text)
    ] == []


def test_the_envelope_is_exact_to_the_satang():
    table = CompiledDecisionTable("saanphaen-envelope", FILES["saanphaen-envelope.dmn"])
    assert range_from_table(table, "cluster", 2**53 + 1) == EnvelopeRange(3 * 2**52 + 2, 2**54 + 2)
    assert range_from_table(table, "province", None) is None
