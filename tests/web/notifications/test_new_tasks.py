"""A new-task notification shows its due date and reason, and an email about several leads to the inbox."""

from __future__ import annotations

import pytest

from saanphaen.web.notifications.messages.sentences import describe_message
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from tests.support.notifications.deliveries import OVER, tell
from tests.support.web import Office

NEW = MessageKind.NEW_TASK


@pytest.mark.parametrize(
    ("facts", "words"),
    [
        ({"how": "opened"}, "งานใหม่: ยกร่างแผน ครบกำหนดวันพฤหัสบดีที่ 26 พฤศจิกายน 2569"),
        ({"how": "opened", "due": None}, "งานใหม่: ยกร่างแผน"),
        ({"how": "opened", "due": OVER}, "ซึ่งผ่านไปก่อนงานมาถึง"),
        ({"how": "returned", "reason": "ขาดบัญชี\nโครงการ"}, "เหตุผล: ขาดบัญชี โครงการ"),
        ({"how": "waiting"}, "งานที่รอท่าน: ยกร่างแผน"),
        ({"how": "in a way of a later version"}, "งานใหม่: ยกร่างแผน"),
    ],
)
def test_a_new_task_is_told_in_words(office: Office, facts: dict[str, object], words: str) -> None:
    tell(office, kind=NEW, **facts)

    with office.app.test_request_context(), office.engine.reading() as read:
        view = describe_message(list_notifications(read.session, "somchai")[0], None)

    assert words in f"{view.text} {view.note}"


def test_the_reason_for_a_return_is_escaped(office: Office) -> None:
    tell(office, kind=NEW, how="returned", reason="<b>" + "ลา" * 100)

    assert "เหตุผล: &lt;b&gt;ลาลา" in office.browser("somchai").get("/notifications").text


def test_the_link_of_an_email_about_several_tasks_opens_the_inbox(office: Office) -> None:
    message = tell(office, kind=NEW)

    assert office.browser("somchai").get(f"/notifications/{message}?all=1").location == "/tasks?tab=todo"


@pytest.mark.parametrize("how", ["returned", "reopened"])
def test_news_of_a_request_does_not_say_that_its_reader_started_it(office: Office, how: str) -> None:
    """The colleagues and successors in a position hear of its requests too."""
    tell(office, kind=MessageKind.OWN_MATTER, how=how, word="", reason="")

    with office.app.test_request_context(), office.engine.reading() as read:
        view = describe_message(list_notifications(read.session, "somchai")[0], None)

    assert ("คำขอ" in view.text, "ท่าน" in view.text) == (True, False)
