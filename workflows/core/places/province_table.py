"""Reads the shipped table of provinces with their clusters and regions, for the organization and the list readers."""

from __future__ import annotations

import csv
from importlib.resources import files
from typing import Final

NATION: Final = "TH"


def province_rows() -> list[dict[str, str]]:
    """Return one row per province."""
    return list(
        csv.DictReader(files("saanphaen.workflows.core").joinpath("provinces.csv").read_text("utf-8").splitlines())
    )


def region_code(name: str) -> str:
    """Return the code of a region from its English name."""
    return name.upper().replace(" ", "_")
