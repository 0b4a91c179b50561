"""Registers a plan that was approved before its unit adopted the installation."""
