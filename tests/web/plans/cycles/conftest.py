"""The product with a cycle of NU1 right after its circular."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.product import Product
from tests.web.plans.cycles.board import CYCLE, UNITS


@pytest.fixture(scope="session")
def prepared(sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A database with a cycle of NU1 right after its circular."""
    folder = tmp_path_factory.mktemp("cycle")
    path = folder / "prepared.db"
    shutil.copyfile(sqlite_template, path)
    product = Product(f"sqlite:///{path}", folder)
    assert product.open_cycle(UNITS) == CYCLE
    product.close()
    return path


@pytest.fixture
def product(prepared: Path, tmp_path: Path) -> Iterator[Product]:
    path = tmp_path / "test.db"
    shutil.copyfile(prepared, path)
    product = Product(f"sqlite:///{path}", tmp_path, prepared=True)
    yield product
    product.close()
