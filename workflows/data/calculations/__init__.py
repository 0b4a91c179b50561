"""Yearly figures that the catalogue calculates from its values. They are never stored."""
