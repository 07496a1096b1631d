# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the documentation site in .cache/site from the Markdown pages of the checkout.

Neither making the site nor reading it needs a network. Every warning is an error, and so is every link to a missing page, heading or picture.
Links to other sites are not followed. docs_site.py --external lists them.
"""

from __future__ import annotations

import os
import shutil
import sys
import tempfile
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from sphinx.application import Sphinx
from tools.manual_menu import INDEX, REFERENCE_INDEX, Entry, reference_entries, sections

ROOT = Path(__file__).resolve().parents[2]
SITE = ROOT / ".cache" / "site"
# The files of the site. Each has the same place on the site as in the checkout, so that links between pages work in both.
PAGES = (
    *("CHANGELOG.md", "CONTRIBUTING.md", "COPYING", "docs/**/*.md", "docs/images/*", "roles/*/README.md"),
    *(
        "examples/**/README.md",
        "examples/**/*.yml",
        "roles/*/meta/argument_specs.yml",
        "roles/rolling/tasks/redis_ha_host.yml",
    ),
)
SETTINGS = {
    "project": "redis_ha.sentinel",
    "html_title": "redis_ha.sentinel",
    "html_theme": "furo",
    "html_copy_source": False,
    "html_show_copyright": False,
    "html_show_sphinx": False,
    "html_static_path": [str(Path(__file__).with_name("docs_site.css"))],
    "html_css_files": ["docs_site.css"],
    "extensions": ["myst_parser"],
    "myst_heading_anchors": 4,
    "pygments_style": "default",
    "root_doc": "index",
}
UNLISTED = "---\norphan: true\nnosearch: true\n---\n"
"""Front matter for a role's README. Links still reach it, but the menu and the search show its reference page."""


def gather(source: Path) -> None:
    """Copy the pages into one folder, and add the menus. README.md becomes the first page."""
    for pattern in PAGES:
        for page in sorted(ROOT.glob(pattern)):
            copy = source / page.relative_to(ROOT)
            copy.parent.mkdir(parents=True, exist_ok=True)
            if page.suffix == ".md":
                copy.write_text(for_the_site(page.relative_to(ROOT), page.read_text()))
            else:
                shutil.copyfile(page, copy)
    menus = [menu("", [("Contents", INDEX)]), *(menu(caption, pages) for caption, pages in sections().items())]
    (source / "index.md").write_text((ROOT / "README.md").read_text() + "".join(menus))


def for_the_site(page: Path, text: str) -> str:
    """Adapt the text of a page, given its path in the checkout."""
    to_root = "../" * len(page.parent.parts)
    text = text.replace(f"]({to_root}README.md", f"]({to_root}index.md")
    if page.parts[0] == "roles":
        return UNLISTED + text
    return text + menu("", reference_entries()) if page == Path(REFERENCE_INDEX) else text


def menu(heading: str, pages: list[Entry]) -> str:
    """Return the Sphinx directive that adds pages to the menu, under a heading if one is given."""
    caption = [f":caption: {heading}"] if heading else []
    entries = (f"{title} </{page.removesuffix('.md')}>" for title, page in pages)
    return "\n".join(["\n```{toctree}", ":hidden:", *caption, *entries, "```", ""])


class Links(HTMLParser):
    """The links of a page, and the anchors in it that links can lead to."""

    def __init__(self, page: Path) -> None:
        super().__init__()
        self.targets: set[str] = set()
        self.anchors: set[str] = set()
        self.feed(page.read_text())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if name in ("href", "src") and value:
                self.targets.add(value)
            elif name in ("id", "name") and value:
                self.anchors.add(value)


def check_links(site: Path) -> tuple[list[str], list[str]]:
    """The dead links of the site, each with its page, and the links to other sites."""
    pages = {page.resolve(): Links(page) for page in site.rglob("*.html")}
    dead, external = [], set()
    for page, links in pages.items():
        for target in links.targets:
            address = urlsplit(target)
            if address.scheme or address.netloc:
                external.add(target)
                continue
            to = (page.parent / unquote(address.path)).resolve() if address.path else page
            known = to in pages and (not address.fragment or unquote(address.fragment) in pages[to].anchors)
            if not known and (to in pages or not to.exists()):
                dead.append(f"{page.relative_to(site.resolve())}: {target}")
    return sorted(dead), sorted(external)


def main(words: list[str]) -> int:
    """Make the site. Return 0 if there is no warning and no dead link."""
    html = SITE / "html"
    shutil.rmtree(html, ignore_errors=True)
    with tempfile.TemporaryDirectory(prefix="redis-ha-site-") as folder:
        source = Path(folder) / "source"
        source.mkdir()
        gather(source)
        app = Sphinx(
            source,
            None,
            html,
            Path(folder) / "doctrees",
            "html",
            dict(SETTINGS),
            status=None,
            exception_on_warning=False,
            warningiserror=True,
            parallel=os.cpu_count() or 1,
        )
        app.build()
    dead, external = check_links(html)
    if dead:
        print("\n".join(["dead links:", *dead]))
    if "--external" in words:
        print("\n".join(["links to other sites, not followed:", *external]))
    print(f"{html}/index.html")
    return app.statuscode or bool(dead)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
