"""A new-task notification shows its due date and reason, and several are grouped into one entry."""

from __future__ import annotations

import pytest

from tests.support.notifications.deliveries import OVER, tell
from tests.support.web import Office
from workflows.notifications.kinds import MessageKind

NEW = MessageKind.NEW_TASK


@pytest.mark.parametrize(
    ("facts", "words"),
    [
        ({"how": "opened"}, "งานใหม่: ยกร่างแผน ครบกำหนดวันพฤหัสบดีที่ 26 พฤศจิกายน 2569</a>"),
        ({"how": "opened", "due": None}, "งานใหม่: ยกร่างแผน</a>"),
        ({"how": "opened", "due": OVER}, "ซึ่งผ่านไปก่อนงานมาถึง</a>"),
        ({"how": "returned", "reason": "ขาดบัญชี\nโครงการ"}, "เหตุผล: ขาดบัญชี โครงการ</p>"),
        ({"how": "handed_over", "reason": "<b>" + "ลา" * 100}, "เหตุผล: &lt;b&gt;ลาลา"),
        ({"how": "waiting"}, "งานที่รอท่าน: ยกร่างแผน"),
        ({"how": "in a way of a later version"}, "งานใหม่: ยกร่างแผน"),
    ],
)
def test_a_new_task_is_told_in_words(office: Office, facts: dict[str, object], words: str) -> None:
    tell(office, kind=NEW, **facts)

    assert words in office.browser("somchai").get("/notifications").text


def test_many_are_one_line_that_leads_to_all_of_them(office: Office) -> None:
    for task in range(1, 41):
        newest = tell(office, kind=NEW, task_id=str(task), name="กลั่นกรองแผน" if task > 1 else "เปิดชุดแผน")
    browser = office.browser("somchai")

    shown = browser.get("/notifications").text
    answer = browser.get(f"/notifications/{newest}?all=1")

    assert "งานใหม่ 40 งาน: เปิดชุดแผน, กลั่นกรองแผน (39 งาน)</a>" in shown
    assert "ยังไม่ได้อ่าน 1 รายการ" in shown
    assert shown.count("data-row-link") == 1
    assert answer.location == "/tasks?tab=todo"
    assert "ท่านอ่านครบทุกรายการแล้ว" in browser.get("/notifications").text


def test_what_is_done_meanwhile_is_counted_no_more(office: Office) -> None:
    task = office.start()
    tell(office, kind=NEW, task_id="900", name="อีกงาน")
    first = tell(office, kind=NEW, task_id=task.id, name="ยกร่างแผน")
    with office.engine.unit_of_work() as uow:
        uow.session.connection().exec_driver_sql(
            f"UPDATE note_notification SET read_at = created_at WHERE id = {first}"
        )

    for address in ("/notifications", "/notifications?show=unread"):
        shown = office.browser("somchai").get(address).text
        assert "งานใหม่: อีกงาน" in shown
        assert "ยกร่างแผน" not in shown
