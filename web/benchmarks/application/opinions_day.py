"""A drafter's day: a round is sorted and answered through its pages, and each link, tick, entry and button is counted.

Of thirty opinions 18 name their object, 6 belong to campaigns, 5 are ticked one by one, and 1 is answered alone.
Reading and thinking are no acts, and are not measured.
"""

from __future__ import annotations

import datetime as dt
import random
from collections.abc import Sequence
from http import HTTPStatus
from typing import Final
from urllib.parse import urlencode

import lxml.html

from web.benchmarks.served import Browser, NotServed
from web.benchmarks.workloads import content_plans as plans
from web.benchmarks.workloads.opinions_round import NO
from web.core.text.labels import SECTORS
from workflows.participation.opinions.register import NewOpinion
from workflows.plans.content.objects.values import Kind
from workflows.plans.states import Way

CAMPAIGNS: Final = ("ห้องปลอดฝุ่น", "รถรับส่งนักเรียน")
_THEMES: Final = ("สุนัขจรจัด", "สัญญาณโทรศัพท์", "ราคาลำไย", "หนี้นอกระบบ", "สนามเด็กเล่น")
_ALONE: Final = "เรื่องเฉพาะราย"
_MIX: Final = (*[""] * 18, *CAMPAIGNS * 3, *_THEMES, _ALONE)


def made_up(count: int, projects: int, at: dt.datetime) -> list[NewOpinion]:
    """Return opinions in that mix; each campaign is a tenth of them, and no two have the same words."""
    dice, ways, sectors, made = random.Random(2577), list(Way), list(SECTORS), []  # noqa: S311 - no secret
    for number in range(count):
        theme, project = _MIX[number % len(_MIX)], dice.randrange(projects)
        made.append(
            NewOpinion(
                text=f"ขอให้ดูแล{theme} บ้านเลขที่ {number} {plans.name(dice)} และ{plans.name(dice)}",
                about=None if theme else plans.uid(Kind.PROJECT, project),
                on_what="" if theme else f"โครงการที่ {project + 1}",
                way=dice.choice(ways), sector=dice.choice(sectors), channel="list", given_at=at,
            )
        )  # fmt: skip
    return made


class Drafter:
    """Somebody at the pages of a round, who sends the forms that stand there."""

    def __init__(self, browser: Browser, plan: str) -> None:
        self._browser, self.desk, self.acts, self.answers = browser, f"/plans/{plan}/opinions/1", 0, 0
        self.open(self.desk)

    def open(self, address: str, **typed: str) -> None:
        """Follow a link, or search.

        Raises:
            NotServed: No page came.
        """
        answer = self._browser.get(f"{address}?{urlencode(typed)}" if typed else address)
        if answer.status != HTTPStatus.OK:
            raise NotServed(f"Expected the page {address}, but the answer was {answer.status}.")
        self._page = answer.text
        self.acts += 1 + len(typed)

    def found(self, path: str) -> list[str]:
        """Return what an XPath finds on the present page."""
        return [str(one) for one in lxml.html.fromstring(self._page).xpath(path)]

    def send(self, which: str, ticks: Sequence[str] = (), **typed: str) -> None:
        """Fill in the form that meets a condition, send it, and open what follows.

        Raises:
            NotServed: It was refused.
        """
        (form,) = lxml.html.fromstring(self._page).xpath(f"//form[{which}]")
        answer = self._browser.post(form.action, {**dict(form.form_values()), **typed, "opinion": ticks})
        if answer.status != HTTPStatus.SEE_OTHER:
            raise NotServed(f"Expected {form.action} to take its form, but the answer was {answer.status}.")
        self.acts += len(typed) + len(ticks)
        self.open(answer.location)

    def answer(self, **more: str) -> None:
        """Answer what the page shows, in other words each time."""
        self.answers += 1
        self.send("@id='answer'", disposition=NO.disposition, reason=f"{NO.reason} ({self.answers})", **more)

    def sort_in_bulk(self) -> None:
        """Group by object, and gather each campaign by a search."""
        self.open(f"{self.desk}/sort")
        self.send("contains(@action, '/by-object')")
        self.open(register := f"{self.desk}/register")
        for words in CAMPAIGNS:
            self.open(register, q=words)
            self.send(".//*[@id='put']", all=self.found("//*[@id='all']/@value")[0], topic=words)

    def settle(self) -> None:
        """Sort and answer everything."""
        self.sort_in_bulk()
        self.open(f"{self.desk}/register", group="-")
        while theme := next(filter(self._ticks, _THEMES), None):
            self.send(".//*[@id='put']", self._ticks(theme), topic=theme)
        self.open(self.found("//*[@data-opinion]//@href")[0])
        while self.found("//form[@id='answer']//*[@id='topic']"):
            self.answer(topic=_ALONE)
        while self.found("//form[@id='answer']"):
            self.answer()

    def _ticks(self, words: str) -> list[str]:
        return self.found(f"//*[@data-opinion][contains(., '{words}')]/input/@value")
