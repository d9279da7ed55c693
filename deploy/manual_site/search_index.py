"""Divides the pages into the sections that theme/ranking.js searches, and adds the index terms of keywords.toml."""

import html
import json
import re
import tomllib
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urldefrag, urljoin

HEADING = re.compile(r'<h(\d) id="([^"]*)">(.*?)</h\1>', re.DOTALL)
CODE_BLOCK = re.compile(r"<pre>.*?</pre>", re.DOTALL)
LINK = re.compile(r'<a href="([^"]*)">(.*?)</a>', re.DOTALL)
PASSAGE_END = re.compile(r"</(?:p|li|tr)>")
KEYWORDS = Path(__file__).with_name("keywords.toml")


def plain(markup: str) -> str:
    return " ".join(html.unescape(re.sub(r"<!--.*?-->|<[^>]*>", "", markup)).split())


def sections_of(url: str, markup: str) -> Iterator[dict[str, str]]:
    """Each line of `text` is a passage: a paragraph, a list item or a table row. `parents` has the headings above the section's own."""
    parts = HEADING.split(markup)[1:]
    if parts[5:6] == ["example"]:  # a reader who opens the page sees the first example together with the introduction
        parts[3:8] = [parts[3] + parts[7]]
    headings: dict[int, str] = {}
    for level, anchor, title, body in zip(map(int, parts[::4]), parts[1::4], parts[2::4], parts[3::4], strict=True):
        headings = {above: heading for above, heading in headings.items() if above < level} | {level: plain(title)}
        yield {
            "url": url,
            "anchor": anchor if level > 1 else "",
            "page": headings[1],
            "parents": " ".join(heading for above, heading in headings.items() if 1 < above < level),
            "title": headings[level],
            "text": "\n".join(filter(None, map(plain, PASSAGE_END.split(CODE_BLOCK.sub("", body))))),
            "code": plain(" ".join(CODE_BLOCK.findall(body))),
        }


def link_texts(pages: dict[str, str]) -> dict[tuple[str, str], list[str]]:
    """The words with which the manual refers to each page and anchor."""
    texts = defaultdict(list)
    for url, markup in pages.items():
        for address, text in LINK.findall(markup):
            target, anchor = urldefrag(urljoin(url, address))
            texts[target, anchor].append(plain(text))
    return texts


def keywords_of(places: set[tuple[str, str]]) -> dict[tuple[str, str], list[str]]:
    """The keyword phrases of each page and anchor. `places` has the address and the anchor of every section."""
    keywords = {
        (f"{page}.html", "" if anchor == "page" else anchor): [phrase.strip() for phrase in phrases.split(",")]
        for page, table in tomllib.loads(KEYWORDS.read_text(encoding="utf-8")).items()
        for anchor, phrases in table.items()
    }
    if unknown := keywords.keys() - places:
        raise ValueError(f"{KEYWORDS} names sections that do not exist: {', '.join(sorted(map('#'.join, unknown)))}")
    if missing := {url for url, _ in places} - {url for url, _ in keywords}:
        raise ValueError(f"{KEYWORDS} has no keywords for the pages {', '.join(sorted(missing))}")
    return keywords


def write(folder: Path, pages: dict[str, str]) -> None:
    """Takes the HTML of each page by its address. The result is a script and not JSON, so that search also works in local files."""
    sections = [((url, section["anchor"]), section) for url, markup in pages.items() for section in sections_of(url, markup)]
    links = link_texts(pages)
    keywords = keywords_of({place for place, _ in sections})
    entries = [{**section, "links": links.get(place, []), "keywords": keywords.get(place, [])} for place, section in sections]
    (folder / "entries.js").write_text(f"globalThis.manual_entries = {json.dumps(entries, separators=(',', ':'))};\n", encoding="utf-8")
    for unused in ("search_index.json", "main.js", "worker.js"):  # of the files of mkdocs' search plugin, only lunr.js is needed
        (folder / unused).unlink(missing_ok=True)
