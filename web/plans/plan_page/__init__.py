"""The page of one plan and its sections, such as status, forecast and history."""
