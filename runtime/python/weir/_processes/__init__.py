"""The entry points of the Python processes that the engine starts."""
