"""The page of seal certificates, and the office seal that the settings describe."""
