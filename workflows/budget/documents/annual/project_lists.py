"""The sections of an action plan's lists and book."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from workflows.budget.action_plans.screening.results import NO_RESULT, UNSUPPORTED, Y1, Y2
from workflows.budget.documents.annual.facts import AnnualFacts
from workflows.core.money import format_fixed_baht, to_fixed_baht
from workflows.core.personal_data.masking import PLAN_TEXT
from workflows.plans.content.annual.ranked_list import Ranked, ranked_list
from workflows.plans.content.annual.requests import basis_of, requested_by_activity
from workflows.plans.content.linking.issues import with_issues
from workflows.plans.content.objects.issue_numbers import label_of
from workflows.plans.content.objects.kinds import Indicator, Issue
from workflows.plans.content.objects.values import Part
from workflows.plans.content.projects.project_issues import issues_of
from workflows.plans.documents.form_pages import left_out
from workflows.plans.documents.rendering.fields import Subject
from workflows.plans.documents.rendering.wording import Wording, joined, name_of, target_of
from workflows.plans.documents.reports.model import Block, Column, Grid, Heading, Value

ADMINISTRATION: Final = "งบบริหารจัดการ"
_TOTAL: Final = "รวมทั้งสิ้น"
_RANK: Final = Column("ลำดับ", 7)
_PROJECT: Final = Column("โครงการ", 44)
_OFFICE: Final = Column("หน่วยดำเนินการ", 20)
_REQUESTED: Final = Column("วงเงินที่ขอ (บาท)", 20)
_OUTCOMES: Final = {Y1: "Y1", Y2: "Y2", UNSUPPORTED: "ไม่สนับสนุนหรือปรับลด", "": "ยังไม่กลั่นกรอง"}
_ANSWERS: Final = {"accepted": "รับดำเนินการ", "considering": "อยู่ระหว่างพิจารณา", "declined": "ไม่รับดำเนินการ"}


class Lists:
    """Builds the report sections of one edition."""

    def __init__(self, words: Wording, facts: AnnualFacts) -> None:
        self.words = words
        self.facts = facts
        self.ranked = ranked_list(words.content)
        self.own = [*self.ranked.administration, *self.ranked.rows]
        self.to_ministries = ranked_list(words.content, ministries=True)
        self._basis = basis_of(words.content)
        self._envelope = self._basis.envelope if self._basis else None

    def ranking(self) -> Iterator[Block]:
        """Yield the ranked list with its totals, overrides and screening results."""
        yield from self._totals()
        yield Heading("บัญชีลำดับความสำคัญ")
        rows: list[list[Value]] = [
            [
                row.rank,
                row.item.body.name,
                self._office(row),
                row.request.part if row.rank else None,
                to_fixed_baht(row.satang),
                to_fixed_baht(row.running),
                self._remarks(row),
            ]
            for row in self.own
        ]
        columns = [_RANK, _PROJECT, _OFFICE, Column("ส่วนที่", 5), _REQUESTED, Column("ยอดสะสม (บาท)", 20)]
        yield Grid(
            [*columns, Column("หมายเหตุ", 15)], rows, ["", _TOTAL, "", "", to_fixed_baht(self.ranked.total), "", ""]
        )
        yield from self._unread(self.own)
        yield from self._overrides()
        if self.facts.results:
            yield from self._screening()

    def ministries(self) -> Iterator[Block]:
        """Yield the requests to ministries, with their answers once there are any."""
        requests = self.to_ministries.rows
        answers = self.facts.answers
        style = self.words.style
        columns = [_RANK, _PROJECT, Column("กระทรวง/กรม", 20), _OFFICE, _REQUESTED]
        total: list[Value] = ["", _TOTAL, "", "", to_fixed_baht(self.to_ministries.total)]
        rows: list[list[Value]] = []
        for row in requests:
            rows.append(
                [row.rank, row.item.body.name, row.request.ministry, self._office(row), to_fixed_baht(row.satang)]
            )
            if answer := answers.get(row.uid):
                year = f"ปีงบประมาณ {style.number(answer.fiscal_year)}" if answer.fiscal_year else ""
                letter = f"หนังสือ {answer.letter} ลงวันที่ {style.day(answer.dated)}"
                text = joined((f"{_ANSWERS[answer.answer]} {year}", letter, answer.reason))
                rows[-1] += [PLAN_TEXT.mask(text), to_fixed_baht(answer.satang)]
            elif answers:
                rows[-1] += ["ยังไม่ได้รับคำตอบ", None]
        if answers:
            columns += [Column("คำตอบของกระทรวง", 30), Column("วงเงินที่รับ (บาท)", 20)]
            total += ["", to_fixed_baht(sum(answers[row.uid].satang or 0 for row in requests if row.uid in answers))]
            yield from self._as_of("คำตอบของกระทรวง")
        yield Grid(columns, rows, total)
        yield from self._unread(requests)

    def direction(self) -> Iterator[Block]:
        """Yield the development targets, the request by issue, and the year's indicator targets."""
        wording = self.words
        content = with_issues(self.words.content)
        if wording.targets:
            yield Heading(f"เป้าหมายการพัฒนา{wording.area}")
            yield joined(map(name_of, wording.targets))
        amounts = defaultdict[str, list[int]](
            list, {label_of(content, plan_issue): [] for plan_issue in content.every(Issue)}
        )
        for row in (*self.ranked.rows, *self.ranked.administration):
            issue = (
                next(iter(issues_of(content, content.items[row.uid])), "ยังไม่ระบุประเด็นการพัฒนา")
                if row.rank
                else ADMINISTRATION
            )
            amounts[label_of(content, issue)].append(row.satang)
        yield Heading("คำขอตามประเด็นการพัฒนา")
        yield Grid(
            [Column("ประเด็นการพัฒนา", 60), Column("จำนวนโครงการ"), _REQUESTED],
            [
                [name, None if name == ADMINISTRATION else len(requested), to_fixed_baht(sum(requested))]
                for name, requested in amounts.items()
            ],
            [_TOTAL, len(self.ranked.rows), to_fixed_baht(self.ranked.total)],
        )
        indicators: list[list[Value]] = [
            [
                label_of(content, owner),
                part.body.called,
                part.body.unit,
                target_of(part.body, content.frame.fiscal_year),
            ]
            for owner in (*wording.targets, *content.every(Issue))
            for part in content.within(owner.uid)
            if isinstance(part.body, Indicator)
        ]
        for indicator in content.parts(None, Indicator):
            body = indicator.body
            if any(value.target is not None for value in body.values):
                issue = next(iter(issues_of(content, indicator)), "")
                indicators.append(
                    [label_of(content, issue), body.called, body.unit, target_of(body, content.frame.fiscal_year)]
                )
        if indicators:
            yield Heading("ตัวชี้วัดและค่าเป้าหมาย")
            columns = [Column("เป้าหมายหรือประเด็นการพัฒนา", 30), Column("ตัวชี้วัด", 40), Column("หน่วยวัด")]
            yield Grid([*columns, Column(f"ค่าเป้าหมายปี {wording.style.year(content.frame.fiscal_year)}")], indicators)

    def _totals(self) -> Iterator[Block]:
        ranked = self.ranked
        counts = Counter(row.request.part for row in self.ranked.rows)
        rows: list[list[Value]] = [
            [self.words.style.number(f"ส่วนที่ {part}"), counts[part], to_fixed_baht(satang)]
            for part, satang in ranked.by_part.items()
        ]
        if ranked.administration:
            rows.append([ADMINISTRATION, None, to_fixed_baht(ranked.administration[-1].running)])
        yield Heading("สรุปวงเงิน")
        columns = [Column("คำขอ", 60), Column("จำนวนโครงการ"), _REQUESTED]
        yield Grid(columns, rows, [_TOTAL, len(ranked.rows), to_fixed_baht(ranked.total)])
        if self._basis is None or self._envelope is None:
            yield "ยังไม่ได้ระบุกรอบวงเงิน"
            return
        excess = ranked.total - self._envelope
        provisional = " (ชั่วคราว)" if self._basis.envelope_provisional else ""
        yield self.words.style.number(
            f"กรอบวงเงิน{provisional} {format_fixed_baht(self._envelope)} บาท "
            f"{'คำขอเกินกรอบ' if excess > 0 else 'คงเหลือ'} {format_fixed_baht(abs(excess))} บาท "
            f"อยู่ในกรอบ {ranked.count_within(self._envelope):,} โครงการ"
        )
        if allowed := self.facts.allowed:
            minimum = format_fixed_baht(allowed.least)
            maximum = format_fixed_baht(allowed.most)
            yield self.words.style.number(f"ยอดคำขอตามหลักเกณฑ์ (ชั่วคราว) ควรอยู่ระหว่าง {minimum} ถึง {maximum} บาท")
            if ranked.total < allowed.least:
                yield self.words.style.number(
                    f"คำขอต่ำกว่าช่วงดังกล่าว {format_fixed_baht(allowed.least - ranked.total)} บาท"
                )
            elif ranked.total > allowed.most:
                yield self.words.style.number(
                    f"คำขอสูงกว่าช่วงดังกล่าว {format_fixed_baht(ranked.total - allowed.most)} บาท"
                )

    def _remarks(self, row: Ranked) -> str:
        check = self.facts.checks.get(row.uid)
        remarks = {
            ADMINISTRATION: row.rank is None,
            "โครงการสำคัญ": row.request.flagship,
            "เกินกรอบวงเงิน": self._envelope is not None and row.running > self._envelope,
            "ยกเว้นหลักเกณฑ์": check and any(result.override for result in check.results),
            "ไม่ผ่านหลักเกณฑ์": check and check.status == "blocked",
        }
        return joined(text for text, applies in remarks.items() if applies)

    def _overrides(self) -> Iterator[Block]:
        checks = self.facts.checks
        names = self.facts.names
        rows: list[list[Value]] = [
            [
                row.rank,
                row.item.body.name,
                result.message,
                override.reason,
                names.get(override.by, override.by),
                override.on,
            ]
            for row in self.own
            if row.uid in checks
            for result in checks[row.uid].results
            if (override := result.override)
        ]
        if rows:
            yield Heading("การยกเว้นหลักเกณฑ์")
            columns = [Column("หลักเกณฑ์", 26), Column("เหตุผล", 30), Column("ผู้บันทึก", 16), Column("วันที่", 15)]
            yield Grid([_RANK, _PROJECT, *columns], rows)

    def _screening(self) -> Iterator[Block]:
        rows: list[list[Value]] = []
        total = Counter[str]()
        for row in self.own:
            sums = Counter[str]()
            reasons = []
            for uid, requested in requested_by_activity(self.words.content, row.item).items():
                result = self.facts.results.get(uid, NO_RESULT)
                sums[result.outcome] += result.satang
                sums[UNSUPPORTED if result.outcome else ""] += requested - result.satang
                reasons.append(PLAN_TEXT.mask(result.reason))
            total.update(sums)
            amounts = (to_fixed_baht(sums[outcome] or None) for outcome in _OUTCOMES)
            rows.append([row.rank, row.item.body.name, to_fixed_baht(row.satang), *amounts, joined(reasons)])
        yield Heading("ผลการกลั่นกรอง")
        yield from self._as_of("ผลการกลั่นกรอง")
        columns = [_RANK, _PROJECT, _REQUESTED, *(Column(f"{name} (บาท)", 20) for name in _OUTCOMES.values())]
        sums_row = [to_fixed_baht(self.ranked.total), *(to_fixed_baht(total[outcome]) for outcome in _OUTCOMES)]
        yield Grid([*columns, Column("เหตุผล", 20)], rows, ["", _TOTAL, *sums_row, ""])

    def _as_of(self, subject: str) -> Iterator[str]:
        """Yield a note that the data was recorded after submission, so the check code does not cover it."""
        if self.facts.as_of:
            day = self.words.style.day(self.facts.as_of)
            yield f"{subject} ณ วันที่ {day} บันทึกหลังเสนอแผน รหัสตรวจสอบเอกสารจึงไม่ครอบคลุมข้อมูลนี้"

    def _office(self, row: Ranked) -> str:
        return joined(self.words.offices(row.item, Part.LEADS), ", ")

    def _unread(self, rows: Sequence[Ranked]) -> list[str]:
        return left_out(Subject(self.words, projects=[row.item for row in rows]))
