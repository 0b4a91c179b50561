"""Defines what a conversion declares and what it can use."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import TYPE_CHECKING, Generic, TypeVar

from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.core.composition import file_store
from saanphaen.web.core.config.settings import Settings

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine, UnitOfWork
    from saanphaen.workflows.core.files.store import DirectoryStore

Key = TypeVar("Key", bound=int | str | tuple[int | str, ...])


class Installation:
    """What a conversion can use besides its transaction."""

    def __init__(self, engine: ProcessEngine, settings: Settings | None) -> None:
        self.engine = engine
        self.given_settings = settings  # None in `open_engine`

    @property
    def settings(self) -> Settings:
        """The installation's settings. Read them only for a record that needs them, as `open_engine` has none.

        Raises:
            DatabaseUnavailable: The upgrade was started without settings.
        """
        if self.given_settings is None:
            raise DatabaseUnavailable(
                "Expected the installation's settings, which a conversion of its data needs, but `open_engine` has"
                " none; finish the upgrade with `saanphaen db upgrade`.",
                reason="needs_settings",
            )
        return self.given_settings

    @cached_property
    def files(self) -> DirectoryStore:
        """The store of uploaded files. It needs `settings`."""
        return file_store(self.settings)


@dataclass(frozen=True, slots=True)
class Conversion(Generic[Key]):
    """Finds the records that an earlier release stored in another shape, and converts each.

    Attributes:
        title: What the operator reads beside the progress bar.
        find: Returns a key for each record, such as its ID. The records are converted in the order of their keys.
        convert: Converts one record. It must leave a record alone that already has the present shape.
        batch_size: The number of records in one transaction.
    """

    title: str
    find: Callable[[UnitOfWork], Iterable[Key]]
    convert: Callable[[UnitOfWork, Key, Installation], None]
    batch_size: int = 200
