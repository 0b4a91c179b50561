"""System programs that tests need."""

import os
from typing import NoReturn

import pytest

from tests.support.system_packages import find_program, install_advice


def program(name: str) -> str:
    """Return the path of a program. If it is missing, the test is skipped, or fails in CI."""
    return find_program(name) or skip_without(name)


def skip_without(name: str) -> NoReturn:
    """Skip a test that lacks a program, with the command that installs it. In CI, the test fails."""
    if os.environ.get("CI"):
        pytest.fail(f"{name} is not installed, and CI must not skip tests.")
    pytest.skip(f"{name} is not installed. {install_advice(name)}")
