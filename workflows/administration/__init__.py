"""This area covers service accounts, data exchange with other systems and the import history."""
