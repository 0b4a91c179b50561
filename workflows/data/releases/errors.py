"""The reasons for which the release of a measure (a statistic) as open data is refused."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class NothingToRelease(DomainError):
    """The measure is archived, or has no number that these terms would make public."""

    code = "data_release_empty"
    user_message = N_(
        "No number would become public. Add values, include preliminary figures, or undo the archiving of a measure."
    )


class ReleaseTooLarge(DomainError):
    """The measure has more values than one release can hold."""

    code = "data_release_too_large"
    user_message = N_("A release holds at most 200,000 values. Divide the table into several measures.")


class ReleaseOutdated(DomainError):
    """The measure changed after its owner saw the preview."""

    code = "data_release_outdated"
    status = HTTPStatus.CONFLICT
    user_message = N_("The data changed after your preview, so nothing was released. Preview it again.")


class RowsAreIndividuals(DomainError):
    """The measure has values about single people."""

    code = "data_release_individuals"
    user_message = N_(
        "This table has rows about individual people, so it cannot become open data. Import totals by area or group, "
        "and release those."
    )
