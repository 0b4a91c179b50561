"""Collects what a statistical table says about its areas, periods, units and statuses, and asks when it disagrees."""
