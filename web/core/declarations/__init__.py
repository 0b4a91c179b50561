"""The types with which an area declares its contributions, and the code that builds the application from them."""
