"""Builds the Thai headings and tables of an action plan's printed lists and book.

An action plan ranks a year's projects against the envelope, which is the budget that the unit can expect. A row's
`running` is the cumulative request up to that row. National screening later rates each activity as Y1 (supported), Y2
(in reserve) or unsupported.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from saanphaen.workflows.budget.action_plans.screening.results import NO_RESULT, UNSUPPORTED, Y1, Y2
from saanphaen.workflows.budget.documents.annual.facts import AnnualFacts
from saanphaen.workflows.core.money import format_fixed_baht, to_fixed_baht
from saanphaen.workflows.core.personal_data.masking import PLAN_TEXT
from saanphaen.workflows.plans.content.annual.ranked_list import RankedProject, ranked_list
from saanphaen.workflows.plans.content.annual.requests import basis_of, requested_by_activity
from saanphaen.workflows.plans.content.linking.issues import with_derived_issues
from saanphaen.workflows.plans.content.objects.issue_numbers import item_label
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Issue
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.values import Part
from saanphaen.workflows.plans.documents.form_pages import unreadable_amount_notes
from saanphaen.workflows.plans.documents.rendering.fields import FieldSubject
from saanphaen.workflows.plans.documents.rendering.wording import (
    ContentFormatter,
    join_distinct,
    name_of,
    target_for_year,
)
from saanphaen.workflows.plans.documents.reports.model import Block, Heading, ReportColumn, ReportTable, Value

# "Administration budget". It is listed with the projects, but has no rank.
ADMINISTRATION: Final = "งบบริหารจัดการ"
_TOTAL: Final = "รวมทั้งสิ้น"
_RANK: Final = ReportColumn("ลำดับ", 7)
_PROJECT: Final = ReportColumn("โครงการ", 44)
_OFFICE: Final = ReportColumn("หน่วยดำเนินการ", 20)
_REQUESTED: Final = ReportColumn("วงเงินที่ขอ (บาท)", 20)
_OUTCOME_LABELS: Final = {Y1: "Y1", Y2: "Y2", UNSUPPORTED: "ไม่สนับสนุนหรือปรับลด", "": "ยังไม่กลั่นกรอง"}
_ANSWER_LABELS: Final = {"accepted": "รับดำเนินการ", "considering": "อยู่ระหว่างพิจารณา", "declined": "ไม่รับดำเนินการ"}


class AnnualSections:
    """Builds the report sections of one edition."""

    def __init__(self, wording: ContentFormatter, facts: AnnualFacts) -> None:
        self.wording = wording
        self.facts = facts
        self.ranked = ranked_list(wording.content)
        self.unit_rows = [*self.ranked.administration, *self.ranked.rows]
        self.ministry_requests = ranked_list(wording.content, ministries=True)
        self._basis = basis_of(wording.content)
        self._envelope = self._basis.envelope if self._basis else None

    def ranking(self) -> Iterator[Block]:
        """Yield the ranked list with its totals, overrides and screening results."""
        yield from self._totals()
        yield Heading("บัญชีลำดับความสำคัญ")
        rows: list[list[Value]] = [
            [
                row.rank,
                row.item.body.name,
                self._lead_offices(row),
                row.request.part if row.rank else None,
                to_fixed_baht(row.satang),
                to_fixed_baht(row.running_total),
                self._remarks(row),
            ]
            for row in self.unit_rows
        ]
        columns = [_RANK, _PROJECT, _OFFICE, ReportColumn("ส่วนที่", 5), _REQUESTED, ReportColumn("ยอดสะสม (บาท)", 20)]
        yield ReportTable(
            [*columns, ReportColumn("หมายเหตุ", 15)],
            rows,
            ["", _TOTAL, "", "", to_fixed_baht(self.ranked.total), "", ""],
        )
        yield from self._unreadable_amount_notes(self.unit_rows)
        yield from self._overrides()
        if self.facts.results:
            yield from self._screening()

    def ministries(self) -> Iterator[Block]:
        """Yield the requests to ministries, with their answers once there are any."""
        requests = self.ministry_requests.rows
        answers = self.facts.answers
        style = self.wording.style
        columns = [_RANK, _PROJECT, ReportColumn("กระทรวง/กรม", 20), _OFFICE, _REQUESTED]
        total: list[Value] = ["", _TOTAL, "", "", to_fixed_baht(self.ministry_requests.total)]
        rows: list[list[Value]] = []
        for row in requests:
            rows.append(
                [row.rank, row.item.body.name, row.request.ministry, self._lead_offices(row), to_fixed_baht(row.satang)]
            )
            if answer := answers.get(row.uid):
                year = f"ปีงบประมาณ {style.number(answer.fiscal_year)}" if answer.fiscal_year else ""
                letter = f"หนังสือ {answer.letter} ลงวันที่ {style.day(answer.dated)}"
                text = join_distinct((f"{_ANSWER_LABELS[answer.answer]} {year}", letter, answer.reason))
                rows[-1] += [PLAN_TEXT.mask(text), to_fixed_baht(answer.satang)]
            elif answers:
                rows[-1] += ["ยังไม่ได้รับคำตอบ", None]
        if answers:
            columns += [ReportColumn("คำตอบของกระทรวง", 30), ReportColumn("วงเงินที่รับ (บาท)", 20)]
            total += ["", to_fixed_baht(sum(answers[row.uid].satang or 0 for row in requests if row.uid in answers))]
            yield from self._as_of_note("คำตอบของกระทรวง")
        yield ReportTable(columns, rows, total)
        yield from self._unreadable_amount_notes(requests)

    def goals_and_indicators(self) -> Iterator[Block]:
        """Yield the development targets, the request by issue, and the year's indicator targets."""
        wording = self.wording
        content = with_derived_issues(self.wording.content)
        if wording.targets:
            yield Heading(f"เป้าหมายการพัฒนา{wording.area}")
            yield join_distinct(map(name_of, wording.targets))
        amounts = defaultdict[str, list[int]](
            list, {item_label(content, plan_issue): [] for plan_issue in content.every(Issue)}
        )
        for row in (*self.ranked.rows, *self.ranked.administration):
            issue = (
                next(iter(issues_of(content, content.items[row.uid])), "ยังไม่ระบุประเด็นการพัฒนา")
                if row.rank
                else ADMINISTRATION
            )
            amounts[item_label(content, issue)].append(row.satang)
        yield Heading("คำขอตามประเด็นการพัฒนา")
        yield ReportTable(
            [ReportColumn("ประเด็นการพัฒนา", 60), ReportColumn("จำนวนโครงการ"), _REQUESTED],
            [
                [name, None if name == ADMINISTRATION else len(requested), to_fixed_baht(sum(requested))]
                for name, requested in amounts.items()
            ],
            [_TOTAL, len(self.ranked.rows), to_fixed_baht(self.ranked.total)],
        )
        indicators: list[list[Value]] = [
            [
                item_label(content, owner),
                part.body.display_name,
                part.body.unit,
                target_for_year(part.body, content.frame.fiscal_year),
            ]
            for owner in (*wording.targets, *content.every(Issue))
            for part in content.subtree(owner.uid)
            if isinstance(part.body, Indicator)
        ]
        for indicator in content.parts(None, Indicator):
            body = indicator.body
            if any(value.target is not None for value in body.values):
                issue = next(iter(issues_of(content, indicator)), "")
                indicators.append(
                    [
                        item_label(content, issue),
                        body.display_name,
                        body.unit,
                        target_for_year(body, content.frame.fiscal_year),
                    ]
                )
        if indicators:
            yield Heading("ตัวชี้วัดและค่าเป้าหมาย")
            columns = [ReportColumn("เป้าหมายหรือประเด็นการพัฒนา", 30), ReportColumn("ตัวชี้วัด", 40), ReportColumn("หน่วยวัด")]
            yield ReportTable(
                [*columns, ReportColumn(f"ค่าเป้าหมายปี {wording.style.year(content.frame.fiscal_year)}")], indicators
            )

    def _totals(self) -> Iterator[Block]:
        """Yield the totals of the plan's parts, and compare the request with the envelope and its expected range."""
        ranked = self.ranked
        counts = Counter(row.request.part for row in self.ranked.rows)
        rows: list[list[Value]] = [
            [self.wording.style.number(f"ส่วนที่ {part}"), counts[part], to_fixed_baht(satang)]
            for part, satang in ranked.by_part.items()
        ]
        if ranked.administration:
            rows.append([ADMINISTRATION, None, to_fixed_baht(ranked.administration[-1].running_total)])
        yield Heading("สรุปวงเงิน")
        columns = [ReportColumn("คำขอ", 60), ReportColumn("จำนวนโครงการ"), _REQUESTED]
        yield ReportTable(columns, rows, [_TOTAL, len(ranked.rows), to_fixed_baht(ranked.total)])
        if self._basis is None or self._envelope is None:
            yield "ยังไม่ได้ระบุกรอบวงเงิน"
            return
        excess = ranked.total - self._envelope
        provisional = " (ชั่วคราว)" if self._basis.envelope_provisional else ""
        yield self.wording.style.number(
            f"กรอบวงเงิน{provisional} {format_fixed_baht(self._envelope)} บาท "
            f"{'คำขอเกินกรอบ' if excess > 0 else 'คงเหลือ'} {format_fixed_baht(abs(excess))} บาท "
            f"อยู่ในกรอบ {ranked.count_within(self._envelope):,} โครงการ"
        )
        if allowed := self.facts.allowed:
            minimum = format_fixed_baht(allowed.minimum)
            maximum = format_fixed_baht(allowed.maximum)
            yield self.wording.style.number(f"ยอดคำขอตามหลักเกณฑ์ (ชั่วคราว) ควรอยู่ระหว่าง {minimum} ถึง {maximum} บาท")
            if ranked.total < allowed.minimum:
                yield self.wording.style.number(
                    f"คำขอต่ำกว่าช่วงดังกล่าว {format_fixed_baht(allowed.minimum - ranked.total)} บาท"
                )
            elif ranked.total > allowed.maximum:
                yield self.wording.style.number(
                    f"คำขอสูงกว่าช่วงดังกล่าว {format_fixed_baht(ranked.total - allowed.maximum)} บาท"
                )

    def _remarks(self, row: RankedProject) -> str:
        """Return the remarks that apply: administration, flagship, over the envelope, overridden or blocked."""
        check = self.facts.checks.get(row.uid)
        remarks = {
            ADMINISTRATION: row.rank is None,
            "โครงการสำคัญ": row.request.flagship,
            "เกินกรอบวงเงิน": self._envelope is not None and row.running_total > self._envelope,
            "ยกเว้นหลักเกณฑ์": check and any(result.override for result in check.results),
            "ไม่ผ่านหลักเกณฑ์": check and check.status == "blocked",
        }
        return join_distinct(text for text, applies in remarks.items() if applies)

    def _overrides(self) -> Iterator[Block]:
        """Yield the table of overridden rules, with each override's reason, author and date."""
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
            for row in self.unit_rows
            if row.uid in checks
            for result in checks[row.uid].results
            if (override := result.override)
        ]
        if rows:
            yield Heading("การยกเว้นหลักเกณฑ์")
            columns = [
                ReportColumn("หลักเกณฑ์", 26),
                ReportColumn("เหตุผล", 30),
                ReportColumn("ผู้บันทึก", 16),
                ReportColumn("วันที่", 15),
            ]
            yield ReportTable([_RANK, _PROJECT, *columns], rows)

    def _screening(self) -> Iterator[Block]:
        """Yield the table that divides each project's request by screening outcome. A cut counts as unsupported."""
        rows: list[list[Value]] = []
        total = Counter[str]()
        for row in self.unit_rows:
            sums = Counter[str]()
            reasons = []
            for uid, requested in requested_by_activity(self.wording.content, row.item).items():
                result = self.facts.results.get(uid, NO_RESULT)
                sums[result.outcome] += result.satang
                sums[UNSUPPORTED if result.outcome else ""] += requested - result.satang
                reasons.append(PLAN_TEXT.mask(result.reason))
            total.update(sums)
            amounts = (to_fixed_baht(sums[outcome] or None) for outcome in _OUTCOME_LABELS)
            rows.append([row.rank, row.item.body.name, to_fixed_baht(row.satang), *amounts, join_distinct(reasons)])
        yield Heading("ผลการกลั่นกรอง")
        yield from self._as_of_note("ผลการกลั่นกรอง")
        columns = [
            _RANK,
            _PROJECT,
            _REQUESTED,
            *(ReportColumn(f"{name} (บาท)", 20) for name in _OUTCOME_LABELS.values()),
        ]
        sums_row = [to_fixed_baht(self.ranked.total), *(to_fixed_baht(total[outcome]) for outcome in _OUTCOME_LABELS)]
        yield ReportTable([*columns, ReportColumn("เหตุผล", 20)], rows, ["", _TOTAL, *sums_row, ""])

    def _as_of_note(self, subject: str) -> Iterator[str]:
        """Yield a note that the data was recorded after submission, so the check code does not cover it."""
        if self.facts.as_of:
            day = self.wording.style.day(self.facts.as_of)
            yield f"{subject} ณ วันที่ {day} บันทึกหลังเสนอแผน รหัสตรวจสอบเอกสารจึงไม่ครอบคลุมข้อมูลนี้"

    def _lead_offices(self, row: RankedProject) -> str:
        return join_distinct(self.wording.offices(row.item, Part.LEADS), ", ")

    def _unreadable_amount_notes(self, rows: Sequence[RankedProject]) -> list[str]:
        return unreadable_amount_notes(FieldSubject(self.wording, projects=[row.item for row in rows]))
