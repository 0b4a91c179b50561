"""These unit tests cover holiday lists and forecasts."""
