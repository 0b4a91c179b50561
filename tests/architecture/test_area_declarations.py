"""The declarations of the areas are complete and do not contradict each other."""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path

import pytest

from saanphaen import web, workflows
from saanphaen.workflows import install
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.ordering import Ordered, in_order

SOURCES = [path.read_text(encoding="utf-8") for path in Path(workflows.__file__).parent.rglob("*.py")]


def test_items_are_sorted_by_their_order_numbers():
    assert in_order([Ordered(20, "second"), Ordered(10, "first")]) == ("first", "second")


def test_two_items_cannot_share_an_order_number():
    with pytest.raises(ValueError, match="'first' and 'second' have 10"):
        in_order([Ordered(10, "first"), Ordered(10, "second")])


def test_the_declared_order_numbers_are_unique():
    """Opening an engine passes every ordered list through `in_order`."""
    install.open_engine("sqlite://").close()


def test_every_declaration_is_installed():
    assert sum("\nAREA: Final = " in source for source in SOURCES) == len(install.AREAS)


def test_each_kind_of_command_is_declared_once():
    kinds = Counter(command.kind for area in install.AREAS for command in area.commands)

    assert [kind for kind, count in kinds.items() if count > 1] == []


def test_each_hook_has_exactly_one_provider():
    defined = [name for source in SOURCES for name in re.findall(r'= Hook\[.*\]\(\s*"(.+)"', source)]
    provided = [provider.hook.name for area in install.AREAS for provider in area.provides]

    assert sorted(provided) == sorted(set(defined)) == sorted(defined)


def test_a_hook_without_a_provider_says_what_to_do():
    hook = Hook("example")

    assert hook.find() is None
    with pytest.raises(LookupError, match=r"'example'.*workflows\.install"):
        hook.get()


def test_each_hook_of_the_pages_has_exactly_one_provider():
    sources = [path.read_text(encoding="utf-8") for path in Path(web.__file__).parent.rglob("*.py")]
    defined = [name for source in sources for name in re.findall(r'= Hook\[.*\]\(\s*"(.+)"', source)]
    provided = [provider.hook.name for area in web.installed_areas() for provider in area.provides]

    assert sorted(provided) == sorted(set(defined)) == sorted(defined) != []
