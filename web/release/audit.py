"""Checks the Python and front-end lock files for known vulnerabilities: `python -m web.release.audit`.

The exit status is 0 if every package was checked and none is vulnerable, and 1 if vulnerabilities were found. It is 3
if none were found but some packages could not be checked.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from shutil import copyfile
from typing import Any, Final

from web.release.parts import FRONT_END_LOCK, NPM_LOCKS, PYTHON_LOCK, front_end_packages, python_packages

CLEAN = 0
VULNERABLE = 1
INCOMPLETE = 3
_TIMEOUT: Final = 600  # seconds for each audit tool


@dataclass(slots=True)
class AuditResult:
    """The result of auditing one lock file."""

    lock: str
    package_count: int  # the number of packages in the lock file
    checked_count: int = 0
    vulnerabilities: list[str] = field(default_factory=list)  # one line for each known vulnerability
    unchecked_reason: str = ""  # why some packages could not be checked

    def lines(self) -> list[str]:
        """Return the lines of the report."""
        report = [
            (
                f"{self.lock}: {self.checked_count} of {self.package_count} parts looked up,"
                f" {len(self.vulnerabilities)} known weaknesses."
            )
        ]
        report += [f"  {line}" for line in self.vulnerabilities]
        if self.checked_count < self.package_count:
            report.append(
                f"  NOT CHECKED: the data on weaknesses could not be reached: {self.unchecked_reason or 'no answer'}"
            )
        return report


def audit_python(*, osv_url: str | None = None) -> AuditResult:
    """Audit the Python lock file against the package index's data, or against an OSV service."""
    command = [sys.executable, "-m", "pip_audit", "-r", str(PYTHON_LOCK), "--disable-pip", "--format=json"]
    command += ["--progress-spinner=off", "--timeout=10"]
    if osv_url is not None:
        command += ["--vulnerability-service=osv", f"--osv-url={osv_url}"]
    return read_python(*_run_command(command, Path.cwd()))


def audit_front_end(npm: Sequence[str], lock: Path, *, registry: str | None = None) -> AuditResult:
    """Audit an npm lock file, including build tools, against the npm registry."""
    command = [*npm, "audit", "--json", "--package-lock-only", "--fetch-retries=0", "--fetch-timeout=10000"]
    if registry is not None:
        command.append(f"--registry={registry}")
    # Work on copies in an empty folder, because npm would otherwise inspect node_modules.
    with tempfile.TemporaryDirectory(prefix="audit-") as folder:
        for name in ("package.json", lock.name):
            copyfile(lock.with_name(name), Path(folder) / name)
        return read_front_end(*_run_command(command, Path(folder)), lock)


def read_python(stdout: str, stderr: str) -> AuditResult:
    """Parse pip-audit's report. A skipped package counts as unchecked, whatever the exit status was."""
    result = AuditResult("Python", len(python_packages()))
    report = _parse_report(stdout)
    if "dependencies" not in report:
        result.unchecked_reason = _last_line(stderr)
        return result
    for package in report["dependencies"]:
        if "skip_reason" in package:
            result.unchecked_reason = str(package["skip_reason"])
            continue
        result.checked_count += 1
        result.vulnerabilities += [
            _describe_vulnerability(package, vulnerability) for vulnerability in package.get("vulns", ())
        ]
    return result


def read_front_end(stdout: str, stderr: str, lock: Path = FRONT_END_LOCK) -> AuditResult:
    """Parse the report of `npm audit`. Output without a report version is an error message."""
    result = AuditResult("Front end" if lock == FRONT_END_LOCK else "Script checks", len(front_end_packages(lock)))
    report = _parse_report(stdout)
    if "auditReportVersion" not in report or "vulnerabilities" not in report:
        result.unchecked_reason = str(report.get("message") or _last_line(stderr))
        return result
    result.checked_count = result.package_count
    for name, vulnerability in report["vulnerabilities"].items():
        advisories = [via for via in vulnerability.get("via", ()) if isinstance(via, dict)]
        result.vulnerabilities += [
            f"{name}: {via.get('title', '')} ({via.get('severity', '')}) {via.get('url', '')}" for via in advisories
        ]
    return result


def verdict(all_findings: Sequence[AuditResult]) -> int:
    """Return the exit status. Vulnerabilities take precedence over unchecked packages."""
    if any(result.vulnerabilities for result in all_findings):
        return VULNERABLE
    return INCOMPLETE if any(result.checked_count < result.package_count for result in all_findings) else CLEAN


def _describe_vulnerability(package: Mapping[str, Any], vulnerability: Mapping[str, Any]) -> str:
    fixed_versions = ", ".join(vulnerability.get("fix_versions") or ()) or "no version yet"
    return f"{package['name']} {package['version']}: {vulnerability['id']}, mended in {fixed_versions}"


def _parse_report(stdout: str) -> dict[str, Any]:
    try:
        report = json.loads(stdout)
    except ValueError:
        return {}
    return report if isinstance(report, dict) else {}


def _last_line(stderr: str) -> str:
    return next((line.strip() for line in reversed(stderr.splitlines()) if line.strip()), "")


def _run_command(command: Sequence[str], folder: Path) -> tuple[str, str]:
    try:
        process = subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=_TIMEOUT, check=False)  # noqa: S603  # our own command
    except subprocess.TimeoutExpired:
        return "", f"no answer within {_TIMEOUT} seconds"
    return process.stdout, process.stderr


def main(arguments: Sequence[str]) -> int:
    """Audit the lock files, print the results and return the exit status."""
    from web.frontend.build import find_node

    parser = argparse.ArgumentParser(prog="make audit", description="Look for known weaknesses in all parts.")
    parser.add_argument("--osv-url", help="a service that speaks OSV, in place of the package index's data")
    parser.add_argument("--npm-registry", help="a registry of npm other than the configured one")
    options = parser.parse_args(arguments)
    sys.stderr.write("Looking up the packages of the lock files; this takes up to a minute …\n")
    _node, npm = find_node()
    results = [audit_python(osv_url=options.osv_url)]
    results += [audit_front_end(npm, lock, registry=options.npm_registry) for lock in NPM_LOCKS]
    status = verdict(results)
    for findings in results:
        sys.stdout.write("\n".join(findings.lines()) + "\n")
    sys.stdout.write(_SUMMARIES[status] + "\n")
    return status


_SUMMARIES: Final = {
    CLEAN: "Every part was looked up; no weakness is known.",
    VULNERABLE: (
        "Known weaknesses were found: raise the versions named above in pyproject.toml or package.json, and lock."
    ),
    INCOMPLETE: "NOT PROVEN: some parts could not be looked up. Run it again where the data can be reached.",
}


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
