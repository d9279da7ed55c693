"""Answers the requests of the engine's Python operators, sources and sinks."""
