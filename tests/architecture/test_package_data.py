"""The distribution includes all data files and declares all dependencies."""

from __future__ import annotations

import fnmatch
import re
import subprocess
import sys
import tomllib
from functools import cache
from importlib.metadata import packages_distributions
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).resolve().parents[2]
# Read while developing only: the front end's sources, and where texts are collected from.
NOT_NEEDED = ("web/frontend/", "web/babel.cfg")
BUILD_BACKEND = ":!engine/build-backend"


def test_every_file_of_the_packages_is_packed() -> None:
    setup = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["setuptools"]
    listed = subprocess.run(
        ["git", "ls-files", "-z", "engine", "workflows", "web", "migrations"], cwd=ROOT, capture_output=True, check=True
    ).stdout.decode()
    files = [name for name in listed.split("\0") if name and not name.endswith(".py")]

    packed = setup["package-data"]["*"]
    missing = [
        name
        for name in files
        if not name.startswith(NOT_NEEDED) and not any(fnmatch.fnmatch(Path(name).name, pattern) for pattern in packed)
    ]

    assert missing == []
    assert setup["package-data"]["saanphaen.web"] == ["static/dist/*"]  # built, so that git does not know it


def test_every_imported_package_is_declared_with_bounds():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["project"]
    extras = project["optional-dependencies"]
    shipped = [Requirement(text) for text in (*project["dependencies"], *extras["postgres"], *extras["push"])]
    declared = {canonicalize_name(requirement.name) for requirement in shipped}
    unshipped = [":!web/release", ":!web/frontend", ":!tests", ":!docs", ":!setup.py", BUILD_BACKEND]
    imported = _imported_packages("*.py", *unshipped)

    undeclared = _not_provided_by(declared, imported)
    unbounded = [
        requirement.name
        for requirement in shipped
        if {bound.operator for bound in requirement.specifier} not in ({"=="}, {">=", "<"})
    ]

    assert "flask" in imported
    assert undeclared == []
    assert unbounded == ["tzdata"], "it holds only data, and its version is the year"


def test_the_engine_alone_declares_exactly_what_it_imports():
    engine = tomllib.loads((ROOT / "engine/pyproject.toml").read_text("utf-8"))["tool"]["saanphaen-engine"]
    declared = set(map(canonicalize_name, engine["dependencies"]))
    imported = _imported_packages("engine/*.py", "migrations/*.py", BUILD_BACKEND)

    assert _not_provided_by(declared, imported) == ["psycopg"], "it is the extra"
    assert [name for name in declared if len(_not_provided_by({name}, imported)) == len(imported)] == ["tzdata"]


def _imported_packages(*paths):
    statement = r"^ *(import [[:alnum:]_.]+( as .*| +#.*)?$|from [^ ]+ import )"
    statements = subprocess.check_output(["git", "grep", "-hE", statement, "--", *paths], cwd=ROOT, text=True)
    own = {"saanphaen", "_typeshed"}
    return set(re.findall(r"^ *\w+ (\w+)", statements, re.MULTILINE)) - sys.stdlib_module_names - own


def _not_provided_by(distributions, packages):
    providers = _providers()
    return [name for name in packages if distributions.isdisjoint(map(canonicalize_name, providers.get(name, [name])))]


_providers = cache(packages_distributions)
