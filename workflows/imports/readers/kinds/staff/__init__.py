"""Reads lists of staff.

Import from the package only. A thread that begins with one of its modules takes the import locks in the opposite order.
"""

from saanphaen.workflows.imports.readers.kinds.staff.headings import REASON_HEADINGS
from saanphaen.workflows.imports.readers.kinds.staff.reader import StaffLine, StaffList, mask_staff, read_staff

__all__ = ["REASON_HEADINGS", "StaffLine", "StaffList", "mask_staff", "read_staff"]
