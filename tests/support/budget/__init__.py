"""These helpers build action plans, budget years and monitoring data."""
