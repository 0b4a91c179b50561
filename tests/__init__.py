"""The tests. pytest explains a failed assertion in a shared helper as it does in a test."""

import sys

if pytest := sys.modules.get("pytest"):  # Benchmarks and child processes import the helpers without pytest.
    pytest.register_assert_rewrite("tests.support")
