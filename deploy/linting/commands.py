"""How a single file is compiled. The build compiles sources in groups, and headers not at all."""

import json
import pathlib
import re
import shlex

BUILDS = [pathlib.Path("build"), pathlib.Path("build-quick")]
ONLY_GXX = {"-fno-gnu-unique", "-Wno-subobject-linkage", "-Wno-restrict", "-Wno-stringop-overflow", "-mstringop-strategy=libcall"}
PRECOMPILED_HEADER = re.compile(r' -Winvalid-pch -include ("[^"]*"|\S+)')


def options_of(command: str) -> list[str]:
    """Without the compiler, its input, its output and its precompiled header, which only g++ can read."""
    words = shlex.split(PRECOMPILED_HEADER.sub("", command))
    return [word for word in words[1 : words.index("-o")] if word not in ONLY_GXX and not word.startswith("--param=")]


def default_build() -> pathlib.Path:
    """The first of BUILDS in which something has been built."""
    return next((build for build in BUILDS if (build / ".ninja_log").exists()), BUILDS[0])


def compilations(build: pathlib.Path) -> dict[str, dict[str, str]]:
    """The entry of compile_commands.json that compiles each source, by the source's path from the project's root."""
    root = pathlib.Path.cwd()
    found = {}
    for entry in json.loads((build / "compile_commands.json").read_text(encoding="utf-8")):
        file = pathlib.Path(entry["file"])
        if not file.is_relative_to(root / build):
            sources = [file.relative_to(root).as_posix()]
        elif file.exists():
            sources = re.findall(r'^#include "(.*\.cpp)"', file.read_text(encoding="utf-8"), re.MULTILINE)
        else:
            sources = []
        found.update(dict.fromkeys(sources, entry))
    return found


def of_sources(build: pathlib.Path) -> dict[str, list[str]]:
    """The compiler's options for each source."""
    return {source: options_of(entry["command"]) for source, entry in compilations(build).items()}


def groups_of_sources(build: pathlib.Path) -> dict[str, str]:
    """The file that the compiler is given for each source."""
    return {source: entry["file"] for source, entry in compilations(build).items()}


def of_file(path: str, sources: dict[str, list[str]]) -> list[str]:
    """A header, or a source that this build leaves out, has the options of the source that lies nearest."""
    for place in (path, path.removesuffix(".hpp") + ".cpp"):
        if place in sources:
            return sources[place]
    for folder in pathlib.PurePath(path).parents[:-1]:
        for source, options in sources.items():
            if folder in pathlib.PurePath(source).parents:
                return options
    return next(iter(sources.values()))
