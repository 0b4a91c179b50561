"""Each plan event is notified once per channel, outside the recipient's quiet hours."""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.web.core.encryption import cipher_for_settings
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.notifications.channels import EXTERNAL_CHANNELS, Channel
from saanphaen.workflows.notifications.delivery.dispatch import lease_due_parcels, mark_sent
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.notifications.preference_commands import add_address, save_preferences
from saanphaen.workflows.notifications.preferences import NotificationPreferences, QuietHours
from saanphaen.workflows.organization.models import Person
from tests.acceptance.story import LETTER, MEETING
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.notifications.sending import SITE
from tests.support.participation.answers import single_form_consultation
from tests.support.plans.plan_status import FARMS, GOVERNOR, HEAD, PLANNERS, news, part, story
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import Product
from tests.support.servers.http_receiver_process import Receiver, receiver
from tests.support.servers.web_push import Subscriber, write_push_key

__all__ = ["story"]

EVERYWHERE = {"*": EXTERNAL_CHANNELS}
WISHES = {
    PLANNERS: NotificationPreferences(choices=EVERYWHERE),
    GOVERNOR: NotificationPreferences(choices=EVERYWHERE, digest=False),
    HEAD: NotificationPreferences(choices=EVERYWHERE, quiet=QuietHours(dt.time(20), dt.time(10))),
    FARMS: NotificationPreferences(choices=EVERYWHERE),
}


class Post:
    """An installation with all four channels, and what they have brought to each office."""

    def __init__(self, url: str, folder: Path, other: Receiver) -> None:
        here, key = frozenset({"127.0.0.1"}), write_push_key(folder / "push.pem")
        line = {"line_token": "t", "line_secret": "s", "line_api": other.url}
        product = Product(url, folder, site_url=SITE, webhook_hosts=here, push_hosts=here, push_key=key, **line)
        self.story = ReviewStory(product, folder / "files")
        self.texts: dict[tuple[str, Channel], list[str]] = defaultdict(list)
        self._other, self._browser = other, Subscriber()
        self._settings = product.app.extensions["saanphaen"].settings
        self._courier = Courier(product.engine, transports_of(self._settings), lambda: product.app, site=SITE)
        self._offices = {product.holder(office).actor.id: office for office in WISHES}

    def connect(self) -> None:
        """Let everybody be reached by every channel from now on."""
        secrets = {Channel.LINE: "", Channel.WEBHOOK: new_webhook_secret(), Channel.PUSH: self._browser.keys}
        with self.story.engine.unit_of_work() as uow:
            for person, office in self._offices.items():
                uow.session.get_one(Person, person).email = f"{person}@example.go.th"
                save_preferences(uow.session, person, WISHES[office], now=uow.now)
                for channel, secret in secrets.items():
                    to = person if channel is Channel.LINE else f"{self._other.url}/{channel}/{person}"
                    sealed = cipher_for_settings(self._settings).seal(secret, purpose=str(channel))
                    add_address(uow.session, person, channel, lookup=to, address=to, secret=sealed, now=uow.now)

    def at(self, moment: str) -> dict[str, list[Counter[str]]]:
        """Return the events of the mails that leave at a Thai moment; each other channel brings as many letters."""
        self.story.engine.run_due()
        self.story.clock.set(f"2026-03-{moment}+07:00")
        self.story.engine.run_due()
        mails = defaultdict(list)
        with self.story.engine.unit_of_work() as uow:
            for parcel in lease_due_parcels(uow.session, Channel.EMAIL, now=uow.now, limit=1_000):
                mark_sent(uow.session, parcel, now=uow.now)
                mails[self._offices[parcel.person]].append(events(parcel.messages))
        for channel in (Channel.LINE, Channel.WEBHOOK, Channel.PUSH):
            assert Counter(self._deliver(channel)) == {office: len(some) for office, some in mails.items()}, channel
        return mails

    def _deliver(self, channel: Channel) -> Iterator[str]:
        self._other.empty()
        self._courier.deliver(channel)
        for request in self._other.requests():
            person = request.path.rpartition("/")[2]
            if channel is Channel.LINE:
                person, text = request.json["to"], request.json["messages"][0]["text"]
            elif channel is Channel.PUSH:
                text = "{title}\n{body}".format_map(self._browser.read(request.body))
            else:
                text = "\n".join(f"{one['text']} {one['reason']}" for one in request.json["messages"])
            self.texts[self._offices[person], channel].append(text)
            yield self._offices[person]


@pytest.fixture
def post(sqlite_url: str, tmp_path: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Post]:
    with receiver(tmp_path_factory.mktemp("requests")) as other:
        opened = Post(sqlite_url, tmp_path, other)
        yield opened
        opened.story.product.close()


def events(letter: tuple[NotificationMessage, ...]) -> Counter[str]:
    """Return the events of a letter, without the tasks that have just come."""
    said = [
        f"{one.facts.get('body', one.kind)}:{one.facts.get('outcome', one.facts.get('how', ''))}"
        for one in letter
        if not one.kind.startswith(("due", "overdue"))
    ]
    return Counter(one for one in said if one != "new_task:opened")


def test_the_events_of_a_saturday_leave_on_monday_each_once_by_every_channel(post: Post) -> None:
    story = post.story
    story.open_cycle("NU1", "TH-52")
    story.do("decide_review", MEETING, "revise", unit="TH-52")
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    post.at("07T00:05")
    news(story, *WISHES)
    post.connect()

    deploy_unchecked(story.engine, single_form_consultation())  # which tells of answers that can still be taken back
    story.do("close_collection", unit="TH-52", comment="ปิดรับ")
    story.engine.run_due()
    story.clock.advance(minutes=1)
    story.do("analysis", {"summary": "วิเคราะห์"}, unit="TH-52")
    story.do("survey", {"respondents": 10, "summary": "สำรวจ"}, unit="TH-52")
    story.do("draft", {"edition": story.upload("TH-52"), "substance_changed": True}, unit="TH-52")
    suggested, day = story.task("plan_meeting", "TH-52").variables["suggested"], story.product.day(9)
    assert isinstance(suggested, list)
    invited = [row for row in suggested if "เกษตร" in row["name"]]
    meeting = {"meeting_date": day, "place": "หอประชุม", "channel": "onsite", "invitations": invited, "edition": 1}
    story.do("plan_meeting", meeting, unit="TH-52")
    story.do("sign_invitation", LETTER, "sign", unit="TH-52")
    story.do("give_opinion", {"opinions": [{"text": "ขอเพิ่มพื้นที่"}, {"text": "ขอลดงบ"}]}, unit="TH-52")
    story.do("hold_meeting", {"held_on": day, "attendance": [], "opinions": [], "summary": "สรุป"}, unit="TH-52")
    rows = story.task("answer", "TH-52").variables["unanswered"]
    assert isinstance(rows, list)
    answers = [{"id": row["id"], "disposition": "declined", "reason": "งบไม่พอ"} for row in rows]
    task = story.task("answer", "TH-52")
    with story.engine.unit_of_work(story.actor(task)) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, {"answers": answers})
    (answered,) = (one for one in news(story, FARMS)[0] if one.kind is MessageKind.OPINION_ANSWERED)
    assert "งบไม่พอ" in story.browser(FARMS).get(f"/notifications/{answered.id}", follow_redirects=True).text
    with story.engine.unit_of_work() as uow:
        uow.reopenings.reopen(task.id, reason="ตอบผิด")
    listed = story.browser(FARMS).get("/notifications").text
    assert ("ถอนคำตอบ" in listed, "ตอบความเห็นของท่าน" in listed) == (True, False)
    story.do("answer", {"answers": answers}, unit="TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    story.do("sign_submission", LETTER, "sign", unit="TH-52")
    story.do("screen", {"fix_by": dt.date(2026, 3, 31)}, "return", plan="TH-52", comment="ขาดตัวชี้วัด")

    assert [post.at(moment) for moment in ("07T00:20", "07T10:00", "08T10:00", "09T08:00")] == [{}] * 4
    approved, signed, returned = "province_committee:approve", "governor:sign", "central_team:return"
    assert post.at("09T08:35") == {
        PLANNERS: [Counter([approved, signed, "new_task:returned"])],
        GOVERNOR: [Counter([returned])],
        FARMS: [Counter(["taken_back:withdrawn", "opinion_answered:"])],
    }
    assert post.at("09T10:00") == {HEAD: [Counter([signed, returned])]}
    assert post.at("09T15:00") == {}
    said = {
        GOVERNOR: ("“ส่งกลับแก้ไข”", "ขาดตัวชี้วัด", "31 มีนาคม 2569"),
        FARMS: ("ไม่ต้องดำเนินการแล้ว", "ตอบความเห็นของท่านต่อร่างแผนแล้ว: ไม่รับ 2"),
        PLANNERS: ("“เห็นชอบ”", "“ลงนามแล้ว”", "ส่งกลับแก้ไข", "ขาดตัวชี้วัด"),
        HEAD: ("“ลงนามแล้ว”", "“ส่งกลับแก้ไข”", "ขาดตัวชี้วัด"),
    }
    for (office, channel), (text,) in post.texts.items():
        shown = 2 if (channel, office) == (Channel.PUSH, PLANNERS) else None  # a notice has little room
        wanted, ends = said[office][:shown], text.endswith("\nและอีก 1 เรื่อง เปิดเพื่อดูทั้งหมด")
        assert ([text.count(part) for part in wanted], ends, "…" in text) == ([1] * len(wanted), bool(shown), False), (
            text
        )


def test_the_bell_shows_a_return_with_its_reason_but_no_other_new_task(story: ReviewStory) -> None:
    story.open_cycle("NU1", "TH-52")
    story.to_review("TH-52")
    story.engine.run_due()
    story.clock.advance(minutes=1)
    story.do("screen", {}, "return", plan="TH-52", comment="ขาดตัวชี้วัด")
    story.engine.run_due()

    listed = part(story, "/notifications", r"<main.*?</main>", PLANNERS)

    assert ("งานใหม่: ส่งข้อมูลให้กลุ่มจังหวัด" in listed, listed.count("เหตุผล: ขาดตัวชี้วัด")) == (False, 1)
