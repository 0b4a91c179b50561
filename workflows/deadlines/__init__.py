"""This area covers due dates, escalation, holidays, forecasts and process analytics."""
