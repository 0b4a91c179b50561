"""Long lists of stakeholders, opinions and replies take few statements, and a colleague's import is noticed."""

from contextlib import closing

import pytest
from sqlalchemy import func, select

from saanphaen.workflows.imports.models import ImportKind
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.reading import read_table
from saanphaen.workflows.imports.store import add_import
from saanphaen.workflows.participation.opinions.intake.importing import OpinionImportRow, check_rows, import_opinions
from saanphaen.workflows.participation.opinions.intake.manual_entry import EnteredOpinion
from saanphaen.workflows.participation.stakeholders import imports
from saanphaen.workflows.participation.stakeholders.import_review import StakeholderImportReview
from saanphaen.workflows.participation.surveys import replies
from saanphaen.workflows.participation.surveys.commands import create_survey
from saanphaen.workflows.participation.surveys.models import SurveyReply, WrittenAnswer
from saanphaen.workflows.participation.surveys.questions import Answer
from saanphaen.workflows.plans.models import Opinion
from tests.support.imports.list_files import workbook
from tests.support.pages.crawl import sent_statements
from tests.support.participation.opinions import open_hearing, round_transaction


@pytest.fixture
def product(database_url, tmp_path):
    with closing(open_hearing(database_url, tmp_path)) as opened:
        yield opened


def opinions(numbers):
    return [
        OpinionImportRow(None, EnteredOpinion(text=f"ขอฝาย {n}", way="paper", day=None), f"text{n} -", "")
        for n in numbers
    ]


def test_the_statements_do_not_grow_with_the_stakeholders(product):
    def count(numbers, sector):
        file = workbook(("ชื่อองค์กร", "ภาคส่วน"), *((f"กลุ่มสตรีสมมติ {n}", sector) for n in numbers))
        with round_transaction(product) as (uow, _round):
            parsed = read_table(uow.session, imports.ListReader("TH-52"), open_file(file), {})
            stored = add_import(uow, ImportKind.STAKEHOLDERS, "TH-52", "a.xlsx", parsed)
            lines = imports.stored_stakeholder_file(stored).lines
            review = StakeholderImportReview("TH-52", imports.registers_of(uow, "TH-52"), lines)
            assert review.counts["new"] + review.counts["changed"] == len(numbers)
            with sent_statements(product.engine) as statements:
                imports.apply_list(uow, stored, shown=review.fingerprint, default_sector="")
        return len(statements)

    for sector in ("ภาคประชาสังคม", "ภาคเอกชน"):
        assert count(range(3), sector) + 5 >= count(range(3, 43), sector)


def test_the_statements_do_not_grow_with_the_opinions(product):
    def count(numbers):
        with round_transaction(product) as (uow, round_), sent_statements(product.engine) as statements:
            import_opinions(uow, round_, opinions(numbers))
        return len(statements)

    assert count(range(3)) >= count(range(3, 103))


@pytest.mark.both_databases
def test_opinions_that_a_colleague_imported_after_the_check_are_not_added_again(product):
    with round_transaction(product) as (uow, round_):
        checked = check_rows(uow.session, round_, opinions(range(3)))
    with round_transaction(product) as (uow, round_):
        import_opinions(uow, round_, opinions([1]))

    with round_transaction(product) as (uow, round_):
        rows = import_opinions(uow, round_, opinions(range(3)), checked=checked)

        assert [row.import_outcome for row in rows] == ["new", "known", "new"]
        assert uow.session.scalar(select(func.count()).where(Opinion.text.startswith("ขอฝาย "))) == 3


@pytest.mark.both_databases
def test_each_written_answer_of_a_long_list_belongs_to_its_own_reply(product, monkeypatch):
    monkeypatch.setattr(replies, "_KEYS_PER_QUERY", 50)
    texts = {f"key {n}": f"ขอฝาย\t{n}" for n in range(120)}
    new_replies = [replies.NewReply(key, {1: Answer((), text)}) for key, text in texts.items()]
    with round_transaction(product) as (uow, _round):
        surveys = [create_survey(uow, "TH-52") for _ in range(2)]
        for survey in surveys:
            replies.store_replies(uow, survey, new_replies)

        stored = select(SurveyReply.key, WrittenAnswer.text).join(WrittenAnswer)
        for survey in surveys:
            assert dict(uow.session.execute(stored.where(SurveyReply.survey_id == survey.id)).all()) == texts
