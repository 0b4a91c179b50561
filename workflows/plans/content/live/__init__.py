"""Live blocks: charts, maps and tables that follow the data until an edition is sealed."""
