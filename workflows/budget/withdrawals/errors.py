"""The reasons for which an entry cannot be withdrawn. Each names what rests on the entry, and the remedy."""

from __future__ import annotations

from saanphaen.workflows.core.errors import N_, DomainError


class EntryInUse(DomainError):
    """Expected an entry on which nothing rests that cannot be withdrawn with it."""

    code = "budget_entry_in_use"
    user_message = N_(
        "The leftover money of “%(name)s” rests on this entry, and has since been returned or recalled. "
        "Correct that return or letter first."
    )


class RequestRestsOnEntry(EntryInUse):
    """The pending change request `number` rests on the entry."""

    code = "budget_entry_used_by_request"
    user_message = N_("Change request %(number)s rests on this entry. Withdraw that request first.")


class TransferRestsOnEntry(EntryInUse):
    """The transfer of change request `number` rests on the entry."""

    code = "budget_entry_used_by_transfer"
    user_message = N_(
        "The transfer of change request %(number)s rests on this entry, and is final. Give the money back with "
        "another project change first, or record the right figures in a new report or contract."
    )


class ReturnRestsOnEntry(EntryInUse):
    """The recorded return of the activity `name` rests on the entry."""

    code = "budget_entry_used_by_return"
    user_message = N_("The budget that “%(name)s” returned rests on this entry. Correct it under “Year end” first.")


class YearEndRestsOnEntry(EntryInUse):
    """What the year end decided about the activity `name` rests on the entry."""

    code = "budget_entry_used_by_year_end"
    user_message = N_(
        "What the year end decided about “%(name)s” rests on this entry. A planner must withdraw the year end first."
    )


class CheckRestsOnEntry(EntryInUse):
    """A check after completion rests on the entry, which says that the project `name` is finished."""

    code = "budget_entry_used_by_check"
    user_message = N_(
        "The check of “%(name)s” after its completion, on %(day)s, rests on this entry. Withdraw that visit first."
    )


class EvaluationRestsOnEntry(EntryInUse):
    """An evaluation was concluded on `day` with the figures of the entry."""

    code = "budget_entry_used_by_evaluation"
    user_message = N_(
        "The evaluation that was concluded on %(day)s rests on this entry. A planner must withdraw its conclusion "
        "first."
    )


class PlannerMustWithdraw(EntryInUse):
    """A public release or another office's entry rests on the entry, and only a planner may withdraw that."""

    code = "budget_entry_needs_planner"
    user_message = N_(
        "The public figures, or the work of another office, rest on this entry. Ask a planner to withdraw both."
    )


class ReportIsPartOfSheet(DomainError):
    """The report came with the project's spending in the sheet `name`, whose rows are withdrawn only together."""

    code = "progress_report_in_sheet"
    user_message = N_(
        "This report came with the project's spending in “%(name)s”. Open the imported sheet and withdraw its "
        "statement, or correct this project with a new report."
    )
