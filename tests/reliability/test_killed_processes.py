"""Short soak test R1: killing web processes and workers loses nothing, and the oracle detects an injected bug."""

from __future__ import annotations

import pytest

from tests.soak import r01_killed, r01_mutants

pytestmark = pytest.mark.timeout(1_200)  # on a machine that is busy; alone they take seconds


def test_nothing_is_lost_or_done_twice_when_processes_are_killed(short_form) -> None:
    short_form(r01_killed)


def test_a_product_with_a_known_fault_is_caught(short_form) -> None:
    short_form(r01_mutants)
