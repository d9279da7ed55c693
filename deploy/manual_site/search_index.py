"""Converts the index of mkdocs' search plugin to the entries that theme/ranking.js reads."""

import html
import json
import re
from pathlib import Path


def rewrite(folder: Path) -> None:
    """Writes one entry per section. The result is a script and not JSON, so that search also works in pages opened as files."""
    entries = []
    page_titles: dict[str, str] = {}
    for section in json.loads((folder / "search_index.json").read_text(encoding="utf-8"))["docs"]:
        url, _, anchor = section["location"].partition("#")
        if anchor:  # the plugin also lists each page as a whole
            is_introduction = url not in page_titles
            title = html.unescape(section["title"])
            page = page_titles.setdefault(url, title)
            text = re.sub(r" (?=[.,;:)]+( |$))", "", section["text"])
            entries.append({"url": url, "anchor": "" if is_introduction else anchor, "page": page, "title": title, "text": text})
    (folder / "entries.js").write_text(f"globalThis.manual_entries = {json.dumps(entries, separators=(',', ':'))};\n", encoding="utf-8")
    for unused in ("search_index.json", "main.js", "worker.js"):
        (folder / unused).unlink(missing_ok=True)
