"""System programs that tests need."""

import os

import pytest

from tests.support.system_packages import find_program


def program(name: str) -> str:
    """Return the path of a program. If it is missing, the test is skipped, or fails in CI."""
    path = find_program(name)
    if path is None:
        if os.environ.get("CI"):
            pytest.fail(f"{name} is not installed, and CI must not skip tests.")
        pytest.skip(f"no {name} on this machine")
    return path
