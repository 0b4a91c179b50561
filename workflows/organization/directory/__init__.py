"""These modules look up staff, offices, position holders and vacancies."""
