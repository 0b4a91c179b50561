"""A cached property for objects that templates read."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    lazy_property = cached_property
else:

    class lazy_property(cached_property):  # noqa: N801
        """Works like `functools.cached_property`, but a template cannot mistake its failure for a missing value.

        Jinja treats an `AttributeError` as an undefined value, so a bug would silently drop a warning from a page.
        """

        def __get__(self, instance: object, owner: type | None = None) -> Any:
            if instance is None:
                return self
            try:
                value = instance.__dict__[self.attrname] = self.func(instance)
            except AttributeError as error:
                raise RuntimeError(f"The property {self.attrname} failed: {error}") from error
            return value
