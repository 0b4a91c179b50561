"""A small PDF/A file, and a function that seals it."""

import datetime as dt

import pytest

from saanphaen.workflows.plans.documents.rendering.pdf import render_builtin_template
from saanphaen.workflows.plans.seals.sealing import Sealer
from saanphaen.workflows.plans.seals.statement import EmbeddedData, SealStatement
from tests.support.product import MORNING

NOW = dt.datetime.fromisoformat(MORNING)
DATA = EmbeddedData("plan.json", '{"name": "ฝาย 中"}'.encode(), description="ข้อมูลแผน")
STATEMENT = SealStatement(
    unit="TH-55",
    title="แผนพัฒนา <b>น่าน</b>",
    signer="นายสมชาย ใจดี",
    capacity="ผู้ว่าราชการจังหวัดน่าน",
    signed_at=NOW,
    edition=2,
)


@pytest.fixture(scope="session")
def plain_pdf():
    return render_builtin_template("Budget: 100 baht", {}, "pdf", NOW.date())


@pytest.fixture(scope="session")
def sealed_with(plain_pdf):
    return lambda key, at=NOW, statement=STATEMENT: Sealer(key, at).seal(plain_pdf, statement, DATA)
