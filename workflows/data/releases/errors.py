"""The reasons for which the release of a measure (a statistic) as open data is refused."""

from __future__ import annotations

from workflows.core.errors import DomainError


class NothingToRelease(DomainError):
    """The measure is archived, or has no number that these terms would make public."""

    code = "data_release_empty"


class ReleaseTooLarge(DomainError):
    """The measure has more values than one release can hold."""

    code = "data_release_too_large"


class ReleaseOutdated(DomainError):
    """The measure changed after its owner saw the preview."""

    code = "data_release_outdated"


class RowsAreIndividuals(DomainError):
    """The measure has values about single people."""

    code = "data_release_individuals"
