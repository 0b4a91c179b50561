"""Only the core converts between eras, and only the core converts satang to baht or formats them."""

import re

import pytest

from tests.support.environment.repository import ROOT, SOURCES

CORE = ROOT / "workflows" / "core"
FEATURE_FILES = [
    *(path for path in SOURCES if not path.is_relative_to(ROOT / "engine")),
    *sorted((ROOT / "web" / "templates").rglob("*.html")),
]
ERA_ARITHMETIC = re.compile(r"[-+=] ?54[34]\b|\b54[34] ?\+|BUDDHIST_ERA|_ERA_OFFSET")
BAHT_ARITHMETIC = re.compile(
    r"(?<!/)/ ?SATANG_PER_BAHT"  # Rounding to whole baht with // or % is no conversion.
    r"|SATANG_PER_BAHT:|divmod\(.*SATANG_PER_BAHT"
    r"|satang\)* ?(?:/|//|%) ?100\b"
    r"|scaleb\(-[28]\)"
    r"|to_(?:fixed_)?baht\([^{}]*\):[,.]"
    r"|2f?\}\"\.removesuffix"
)


def lines_matching(pattern, *, owner):
    return [
        f"{path.relative_to(ROOT)}:{number}"
        for path in FEATURE_FILES
        if path != owner and pattern.search(text := path.read_text("utf-8"))
        for number, line in enumerate(text.splitlines(), 1)
        if pattern.search(line)
    ]


def test_no_feature_converts_between_eras():
    assert lines_matching(ERA_ARITHMETIC, owner=CORE / "fiscal_years.py") == [], "Use workflows.core.fiscal_years."


def test_no_feature_converts_or_formats_baht():
    assert lines_matching(BAHT_ARITHMETIC, owner=CORE / "money.py") == [], "Use workflows.core.money."


@pytest.mark.parametrize(
    ("pattern", "line"),
    [
        (ERA_ARITHMETIC, "{{ day.year + 543 }}"),
        (ERA_ARITHMETIC, "dt.date(fiscal_year - 544, 10, 1)"),
        (ERA_ARITHMETIC, "OFFSET: Final = 543"),
        (BAHT_ARITHMETIC, 'f"{Decimal(satang) / 100:,.2f}"'),
        (BAHT_ARITHMETIC, 'f"{amount // SATANG_PER_BAHT:,}"'),
        (BAHT_ARITHMETIC, "Decimal(amount).scaleb(-2)"),
        (BAHT_ARITHMETIC, 'f"{to_baht(amount):,.2f}"'),
    ],
)
def test_the_patterns_find_the_usual_spellings(pattern, line):
    assert pattern.search(line)
