"""Reads lists of staff."""

from workflows.lists.staff.reader import StaffLine, StaffList, mask_staff, read_staff

__all__ = ["StaffLine", "StaffList", "mask_staff", "read_staff"]
