"""Reads lists of staff."""

from workflows.organization.staff_import.reader.reader import StaffLine, StaffList, mask_staff, read_staff

__all__ = ["StaffLine", "StaffList", "mask_staff", "read_staff"]
