"""The contract refuses an import of another area's private module, and lets its exceptions only shrink."""

import grimp
import pytest

from tests.architecture.interfaces.contract import ADVICE, GUARDED_PACKAGES, find_problems

PRIVATE = "workflows.deadlines.holidays.commands"
OUTSIDER = "workflows.participation.area"


def graph_with(importer, imported):
    graph = grimp.ImportGraph()
    for package in GUARDED_PACKAGES:
        graph.add_module(f"saanphaen.{package}")
    graph.add_import(importer=f"saanphaen.{importer}", imported=f"saanphaen.{imported}")
    return graph


@pytest.mark.parametrize("importer", [OUTSIDER, "web.participation.area", "web.core.navigation"])
def test_a_private_module_is_refused_with_advice(importer):
    problems = find_problems(graph_with(importer, PRIVATE), set(), set(), 0)

    assert problems == [f"{importer} imports {PRIVATE}, which is private to the area deadlines.", ADVICE]


@pytest.mark.parametrize(
    ("importer", "imported"),
    [
        ("web.deadlines.area", PRIVATE),
        ("web.cli.worker", PRIVATE),
        ("workflows.install", PRIVATE),
        ("workflows.simulation.demo.build", PRIVATE),
        (OUTSIDER, "workflows.core.money"),
    ],
)
def test_own_pages_entry_points_and_core_need_no_declaration(importer, imported):
    assert find_problems(graph_with(importer, imported), set(), set(), 0) == []


def test_a_public_module_or_an_exception_is_accepted():
    graph = graph_with(OUTSIDER, PRIVATE)

    assert find_problems(graph, {PRIVATE}, set(), 0) == []
    assert find_problems(graph, set(), {(OUTSIDER, PRIVATE)}, 1) == []


@pytest.mark.parametrize(
    ("public", "exceptions", "count", "words"),
    [
        ({PRIVATE}, {(OUTSIDER, PRIVATE)}, 1, "matches no private import"),
        ({PRIVATE, "workflows.deadlines.gone"}, set(), 0, "does not exist"),
        (set(), {(OUTSIDER, PRIVATE)}, 0, "may only go"),
        ({PRIVATE}, set(), 1, "Lower exception_count"),
    ],
)
def test_a_stale_or_growing_list_is_refused(public, exceptions, count, words):
    (problem,) = find_problems(graph_with(OUTSIDER, PRIVATE), public, exceptions, count)

    assert words in problem
