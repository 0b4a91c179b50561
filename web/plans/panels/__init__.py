"""The panels that plans add to task pages, such as files, remarks, agendas and letters."""
