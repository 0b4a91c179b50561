"""The opinion register stores opinions as written, and each opinion gets its group's answer."""

import pytest

from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions.answers import groups
from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered
from saanphaen.workflows.participation.opinions.process import unanswered_check
from saanphaen.workflows.participation.opinions.register import carry_over_late_opinions
from saanphaen.workflows.plans.models import Opinion
from tests.support.participation.opinions import enter_opinions, group_opinions, round_transaction


def test_an_answer_reaches_who_joins_and_leaves_who_is_taken_out(hearing):
    first, second, third = enter_opinions(hearing, "ขอฝาย", "ขอนํ้า 🙏", "ขอถนน")
    group = group_opinions(hearing, "น้ำ", [first, third], "declined", "อยู่ในเขตป่า")
    enter_opinions(hearing, "มาช้า", state="next", held_for="link")

    with round_transaction(hearing) as (uow, round_):
        assert groups.move_to_group(uow, round_, group, Opinion.id.in_([first, second])) == 1
        groups.move_to_group(uow, round_, None, Opinion.id == third)
        carry_over_late_opinions(uow.session, round_)

        rows = [uow.session.get(Opinion, one) for one in (second, third)]
        assert [(one.text, one.reason) for one in rows] == [("ขอนํ้า 🙏", "อยู่ในเขตป่า"), ("ขอถนน", "")]
        with pytest.raises(OpinionsUnanswered, match="1 have none and 1 are held"):
            unanswered_check.ensure_answered(uow.session, round_)


def test_the_same_words_are_known_however_they_were_typed():
    assert digest_of("ขอนํ้า หมู่ ๑๒ เเม่วัง!! 🙏") == digest_of("ขอน้ำหมู่12แม่วัง")
    assert len({digest_of(one) for one in ("ขอ 1.5 กม.", "ขอ 15 กม.", "👍", "👎")}) == 4
