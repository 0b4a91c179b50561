"""A script in a child process gets its arguments, input and limits, and none of the installation's settings."""

import json

from saanphaen.workflows.core.files.limited_process import LimitedScript

REPORT = """
import json, os, resource, sys, xlrd
limits = [resource.getrlimit(kind)[1] for kind in (resource.RLIMIT_CPU, resource.RLIMIT_AS, resource.RLIMIT_CORE)]
print(json.dumps([sys.argv[1:], sys.stdin.read(), limits, "SAANPHAEN_SECRET_KEY" in os.environ]))
"""


def test_a_script_runs_within_its_limits_and_without_secrets(tmp_path, monkeypatch):
    monkeypatch.setenv("SAANPHAEN_SECRET_KEY", "secret")
    (path := tmp_path / "report.py").write_text(REPORT)

    process = LimitedScript(path, library="xlrd", cpu_seconds=20, memory_bytes=2**30).run(b"file", 7, "--hidden")

    assert json.loads(process.stdout) == [["7", "--hidden"], "file", [20, 2**30, 0], False]
