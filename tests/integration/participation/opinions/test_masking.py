"""Only a unit's moderators read or find the personal numbers in its opinions."""

import pytest

from saanphaen.workflows.core.personal_data.masking import NUMBER_PLACEHOLDER
from saanphaen.workflows.imports.readers.values.opinion_hashes import digest_of
from saanphaen.workflows.participation.opinions import listing
from saanphaen.workflows.participation.opinions.intake.moderation_queue import ModerationQueue
from saanphaen.workflows.participation.opinions.masking import round_for_reader
from saanphaen.workflows.plans.access.masked_variables import masked_history
from tests.support.participation.opinions import (
    enter_opinions,
    group_opinions,
    round_transaction,
    stored_opinion_values,
)
from tests.support.plans.writing import WRITERS

TEXT, SUBJECT = "ขอฝาย 25 แห่ง บัตร 1-1017-00203-45-0", "ถนน (053) 123-456"
OTHERS = ("central_team@TH", "system_admin@TH", "auditor@TH", "governor@TH-52", "province_strategy@TH-50")


@pytest.mark.both_databases
def test_lists_are_masked_for_everyone_but_the_moderators(hearing):
    ids = enter_opinions(hearing, TEXT, on_what=SUBJECT)
    group = group_opinions(hearing, SUBJECT, ids)

    with round_transaction(hearing) as (uow, round_):

        def shown(round_):
            ((one, topic),) = listing.list_opinions(uow.session, round_, limit=9)
            ((wording, _times),) = listing.list_group_texts(uow.session, round_, group, skip=0, limit=9)
            (line,) = ModerationQueue(uow.session, round_).lines(skip=0, limit=9)
            topics = [one.topic for one in listing.list_topics(uow.session, round_, limit=9)]
            subjects = [one[0] for one in listing.list_subjects(uow.session, round_, "in", limit=9)]
            return {one.text, one.on_what, one.digest, topic, wording.text, line.first.text, *topics, *subjects}

        assert shown(round_for_reader(uow.session, round_, [WRITERS])) == {TEXT, SUBJECT, digest_of(TEXT)}
        for other in (round_, *(round_for_reader(uow.session, round_, [position]) for position in OTHERS)):
            assert shown(other) == {f"ขอฝาย 25 แห่ง บัตร {NUMBER_PLACEHOLDER}", f"ถนน {NUMBER_PLACEHOLDER}", ""}
    assert stored_opinion_values(hearing, "text", ids) == [TEXT]


@pytest.mark.both_databases
def test_search_matches_only_what_the_reader_can_see(hearing):
    enter_opinions(hearing, TEXT, on_what=SUBJECT)

    with round_transaction(hearing) as (uow, round_):

        def counts(**sought):
            readers = (round_for_reader(uow.session, round_, [position]) for position in (WRITERS, "central_team@TH"))
            filters = listing.OpinionFilter(**sought)
            return [
                listing.count_opinions(uow.session, one, *filters.conditions(uow.session, one))[0] for one in readers
            ]

        for query in ("1-1017-00203-45-0", "00203", "๐๐๒๐๓", "7", "ฝาย 1017", "(053)", "-"):
            assert counts(q=query) == [1, 0], query
        assert counts(same=digest_of(TEXT)) == counts(about=SUBJECT) == [1, 0]
        assert counts(q="ฝาย 25") == counts(q="ถนน") == [1, 1]


def test_the_history_gets_opinions_masked_and_the_details_of_a_meeting_as_typed():
    phone = "(053) 123-456"
    details = {"changes": [["consultation", "minutes", {"place": phone, "opinions": [{"text": phone}]}]]}

    assert masked_history("consultation", details)["changes"][0][2] == {
        "place": phone,
        "opinions": [{"text": NUMBER_PLACEHOLDER}],
    }
    assert masked_history("leave-request", details) == details
