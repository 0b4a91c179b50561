"""Checks new JavaScript files with ESLint and TypeScript: `python -m saanphaen.web.release.script_checks`.

A script is new unless `web/frontend/checks/unchecked-scripts.txt` lists it. It must start with `// @ts-check`, because
TypeScript reports only on such files. A new script can therefore import an older one without getting its errors.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final

from saanphaen.web.frontend import build
from saanphaen.web.release.parts import ROOT, SCRIPT_CHECKS

UNCHECKED: Final = SCRIPT_CHECKS / "unchecked-scripts.txt"
TYPE_CHECK_MARK: Final = "// @ts-check"
_SOURCE_FOLDERS: Final = ("docs", "engine", "migrations", "tests", "web", "workflows")
_GENERATED_FOLDERS: Final = frozenset({"__pycache__", "dist", "node_modules", "prebuilt"})
_SUFFIXES: Final = (".js", ".mjs", ".cjs")


def find_scripts(root: Path) -> Iterator[str]:
    """Yield the path of each of the project's own scripts, relative to `root`."""
    for source_folder in _SOURCE_FOLDERS:
        for folder, subfolders, files in os.walk(root / source_folder):
            subfolders[:] = [name for name in subfolders if name.partition("-")[0] not in _GENERATED_FOLDERS]
            yield from (Path(folder, name).relative_to(root).as_posix() for name in files if name.endswith(_SUFFIXES))


def check_scripts(root: Path, unchecked: set[str]) -> list[str]:
    """Check every script below `root` that is not in `unchecked`, and return the problems."""
    scripts = set(find_scripts(root))
    new_scripts = sorted(scripts - unchecked)
    problems = [f"{name} no longer exists. Remove it from {UNCHECKED.name}." for name in sorted(unchecked - scripts)]
    problems += [
        f"{name} has no type check. Make `{TYPE_CHECK_MARK}` its first line."
        for name in new_scripts
        if (root / name).read_text("utf-8").partition("\n")[0] != TYPE_CHECK_MARK
    ]
    if new_scripts:
        build.install_packages(build.HERE)  # The scripts' imports get their types from these packages.
        build.install_packages(SCRIPT_CHECKS)
        problems += _lint(root, new_scripts)
        problems += _check_types(root, new_scripts)
    return problems


def _lint(root: Path, scripts: Sequence[str]) -> list[str]:
    configuration = SCRIPT_CHECKS / "eslint.config.js"
    return _run_checker("eslint", ["--config", str(configuration), "--max-warnings=0", *scripts], root)


def _check_types(root: Path, scripts: Sequence[str]) -> list[str]:
    # TypeScript takes either a configuration or a list of files, so the list goes into a derived configuration.
    configuration = {"extends": str(SCRIPT_CHECKS / "tsconfig.json"), "files": [str(root / name) for name in scripts]}
    with tempfile.TemporaryDirectory(prefix="script-checks-") as folder:
        project = Path(folder, "tsconfig.json")
        project.write_text(json.dumps(configuration), "utf-8")
        return _run_checker("tsc", ["--project", str(project)], root)


def _run_checker(program: str, arguments: Sequence[str], root: Path) -> list[str]:
    """Run an installed checker. Return its report if it fails, and nothing if it passes."""
    node, _npm = build.find_packaged_node()  # ESLint needs a newer Node than the build does.
    command = [node, str(SCRIPT_CHECKS / "node_modules" / ".bin" / program), *arguments]
    result = subprocess.run(command, cwd=root, capture_output=True, text=True, check=False)  # noqa: S603  # our own command
    return [f"{program} failed:\n{result.stdout}{result.stderr}"] if result.returncode else []


def main() -> int:
    """Print the problems of the repository's new scripts, and return the exit status."""
    lines = UNCHECKED.read_text("utf-8").splitlines()
    problems = check_scripts(ROOT, {line for line in lines if line and not line.startswith("#")})
    sys.stdout.write("\n".join(problems or ["The new scripts pass ESLint and the type check."]) + "\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
