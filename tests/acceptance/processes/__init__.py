"""These scenarios cover changes, migrations and repairs of the planning processes."""
