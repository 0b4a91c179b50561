"""Builds the front end and translations into the package, when installing from a folder, a Git URL or an sdist."""

from __future__ import annotations

import ast
import shutil
import subprocess
import sys
from pathlib import Path

from setuptools import find_namespace_packages, setup
from setuptools.command.build_py import build_py
from setuptools.command.sdist import sdist

HERE = Path(__file__).resolve().parent
# This name avoids a clash with a host's own `migrations` package. engine/store/schema.py uses it too.
MIGRATIONS = "saanphaen_migrations"


def build_assets() -> None:
    """Build the front end if its sources have changed, and compile the translations."""
    from babel.messages.mofile import write_mo
    from babel.messages.pofile import read_po

    subprocess.run([sys.executable, "-m", "web.frontend.build"], cwd=HERE, check=True)
    for path in (HERE / "web" / "translations").glob("*/LC_MESSAGES/*.po"):
        with path.open("rb") as source, path.with_suffix(".mo").open("wb") as target:
            write_mo(target, read_po(source))


def write_type_stubs(target: Path) -> None:
    """Describe the engine to type checkers as `saanphaen`, without the name `engine`, which a host may have."""
    shutil.rmtree(target, ignore_errors=True)
    for source in (HERE / "engine").rglob("*.py"):
        if source.parent.name == "standalone":
            continue
        tree = ast.parse(source.read_bytes())
        for node in ast.walk(tree):
            if isinstance(node, ast.ImportFrom) and str(node.module).partition(".")[0] == "engine":
                node.module = f"saanphaen.{node.module}"
            elif isinstance(node, ast.FunctionDef) and node.name != "__init__":  # which declares the attributes
                node.body = node.body[:1] if ast.get_docstring(node) else [ast.Expr(ast.Constant(...))]
        stub = target / source.relative_to(HERE).with_suffix(".pyi")
        stub.parent.mkdir(parents=True, exist_ok=True)
        stub.write_text(ast.unparse(tree), "utf-8")
    (target / "__init__.pyi").write_text("from saanphaen.engine import *\n\n__version__: str\n", "utf-8")


class BuildWithAssets(build_py):
    """Adds the built assets to the package. An editable installation builds them with `make setup` instead."""

    def run(self) -> None:
        """Build the assets, then the package and its type stubs."""
        if not self.editable_mode:
            build_assets()
            shutil.rmtree(Path(self.build_lib) / "migrations", ignore_errors=True)  # left by an earlier version
        super().run()
        packed = self.get_finalized_command("install").install_lib if self.editable_mode else self.build_lib
        write_type_stubs(Path(packed) / "saanphaen-stubs")


class SdistWithAssets(sdist):
    """Adds the built assets to the sdist, so that installing it needs no Node."""

    def run(self) -> None:
        """Build the assets, then the sdist."""
        build_assets()
        super().run()


setup(
    packages=[
        *find_namespace_packages(
            include=["engine*", "workflows*", "web*"],
            exclude=[
                "engine.standalone*",
                "web.frontend.*",
                "web.prebuilt*",
                "web.release*",
                "web.static.dist-*",
            ],
        ),
        "saanphaen",
        MIGRATIONS,
        f"{MIGRATIONS}.versions",
    ],
    package_dir={MIGRATIONS: "migrations", "saanphaen": "engine/standalone"},
    cmdclass={"build_py": BuildWithAssets, "sdist": SdistWithAssets},
)
