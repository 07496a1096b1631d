# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Takes pictures of the reports on every kind of run, for people to look at.

``python -m lab.screenshots FOLDER [KIND ...]`` writes PNG files for each kind: one for each width and colour scheme, and one of the printed report.
``python -m lab.screenshots --real PICTURE.png`` moves a real master, and writes the top of its report. That is the picture in the README.
"""

from __future__ import annotations

import argparse
import base64
import ctypes.util
import math
import shutil
import struct
import zlib
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path
from typing import Literal

from playwright.sync_api import Browser, sync_playwright
from unit.report_shapes import PAGES, shape_pages

from lab.clients.recorder import Recorder
from lab.errors import LabError, NotAvailableError
from lab.runners.playbooks import Workspace
from lab.servers.deployment import Deployment

# These flags keep the browser from contacting anybody.
CHROMIUM_FLAGS = (
    "--disable-gpu",
    "--disable-quic",
    "--no-first-run",
    "--disable-background-networking",
    "--disable-component-update",
    "--disable-sync",
)

Scheme = Literal["light", "dark"]

PHONE, SCREEN = 390, 1280
VIEWS: tuple[tuple[int, Scheme], ...] = ((PHONE, "light"), (PHONE, "dark"), (SCREEN, "light"), (SCREEN, "dark"))
PAPER = 695
"""The width of A4 without its margins, in pixels."""
_MARGIN = 12
_PIXELS = """async png => {
    const image = await createImageBitmap(new Blob([Uint8Array.from(atob(png), it => it.charCodeAt(0))]));
    const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d');
    canvas.drawImage(image, 0, 0);
    const rgba = canvas.getImageData(0, 0, image.width, image.height).data;
    return [image.width, btoa(Array.from(rgba, it => String.fromCharCode(it)).join(''))];
}"""
HOSTS = {f"redis-{number}": f"127.0.0.1{number}" for number in (1, 2, 3)}
"""The inventory of the real move. The master begins on the first host."""


def browser_program() -> str:
    """Return the path of the browser of this machine.

    Raises:
        NotAvailableError: This machine has no browser, or lacks the library that the browser's driver needs.
    """
    # The shell draws pages as the whole browser does, in two thirds of the processor time.
    program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    if program is None or ctypes.util.find_library("atomic") is None:
        raise NotAvailableError(
            "no browser to look at reports with: sudo apt-get install chromium-headless-shell libatomic1"
        )
    return program


@contextmanager
def chromium() -> Iterator[Browser]:
    """Run the browser of this machine until the `with` block ends.

    Raises:
        NotAvailableError: This machine has no browser, or lacks the library that the browser's driver needs.
    """
    program = browser_program()
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=program, args=CHROMIUM_FLAGS)
        yield browser
        browser.close()


def screenshot_report(browser: Browser, shape: str, folder: Path) -> None:
    """Take all pictures of one report."""
    html = shape_pages(shape).html
    for width, scheme in VIEWS:
        page = browser.new_page(viewport={"width": width, "height": 800}, color_scheme=scheme)
        page.set_content(html)
        page.screenshot(path=folder / f"{shape}-{width}-{scheme}.png", full_page=True)
        page.close()
    page = browser.new_page(viewport={"width": PAPER, "height": 1000})
    page.set_content(html)
    page.emulate_media(media="print")
    page.screenshot(path=folder / f"{shape}-paper.png", full_page=True)
    page.close()


def report_on_a_real_move() -> str:
    """Let the playbook move a master away from its host while an application writes, and return the HTML report.

    Raises:
        LabError: The playbook has failed.
    """
    inventory = "".join(f"{name} ansible_host={address}\n" for name, address in HOSTS.items())
    with Deployment(host=list(HOSTS.values()), node_config=["save 3600 1"]) as deployment, Workspace() as workspace:
        sentinels, (name,) = deployment.sentinel_addresses, deployment.master_names
        with Recorder(sentinels, name, writers=1) as recorder:
            recorder.wait_for_every_writer()
            variables = {"sentinels": sentinels, "master_name": name, "avoid": next(iter(HOSTS))}
            run = workspace.run("failover.yml", variables, inventory=inventory)
        if not run.succeeded:
            raise LabError(f"the move has failed: {run.message}")
        (report,) = workspace.reports.glob("*.html")
        return report.read_text()


def screenshot_report_top(browser: Browser, html: str, picture: Path) -> None:
    """Take a picture of a report from its verdict to the end of its timeline."""
    page = browser.new_page(viewport={"width": SCREEN, "height": 800}, color_scheme="light")
    page.set_content(html)
    timeline = page.locator("section", has=page.get_by_role("heading", name="Timeline")).bounding_box()
    verdict = page.locator("header").bounding_box()
    assert timeline is not None
    assert verdict is not None
    left, top = verdict["x"] - _MARGIN, verdict["y"] - _MARGIN
    width, height = verdict["width"] + 2 * _MARGIN, timeline["y"] + timeline["height"] + _MARGIN - top
    taken = page.screenshot(full_page=True, clip={"x": left, "y": top, "width": width, "height": height})
    columns, pixels = page.evaluate(_PIXELS, base64.b64encode(taken).decode())
    page.close()
    picture.write_bytes(_png_with_palette(columns, base64.b64decode(pixels)))


def _png_with_palette(width: int, rgba: bytes) -> bytes:
    """Return a PNG in the 256 most frequent colours. It is less than half as large as the browser's."""
    pixels = [rgba[at : at + 3] for at in range(0, len(rgba), 4)]
    counted = Counter(pixels)
    palette = [colour for colour, _count in counted.most_common(256)]
    nearest = {colour: palette.index(min(palette, key=partial(math.dist, colour))) for colour in counted}
    rows = [bytes([0, *(nearest[it] for it in pixels[at : at + width])]) for at in range(0, len(pixels), width)]
    chunks = (
        b"IHDR" + struct.pack(">IIBBBBB", width, len(rows), 8, 3, 0, 0, 0),
        b"PLTE" + b"".join(palette),
        b"IDAT" + zlib.compress(b"".join(rows), 9),
        b"IEND",
    )
    framed = (struct.pack(">I", len(chunk) - 4) + chunk + struct.pack(">I", zlib.crc32(chunk)) for chunk in chunks)
    return b"\x89PNG\r\n\x1a\n" + b"".join(framed)


def main() -> None:
    """Take the pictures that the command line asks for."""
    parser = argparse.ArgumentParser(prog="python -m lab.screenshots", description="Pictures of the reports.")
    parser.add_argument("folder", type=Path, help="where to write them; it is made if it does not exist")
    parser.add_argument("kind", nargs="*", default=sorted(PAGES), help=f"of {', '.join(sorted(PAGES))}")
    parser.add_argument(
        "--real", action="store_true", help="take one picture, of a real move; FOLDER is the name of its file"
    )
    asked = parser.parse_args()
    if asked.real:
        browser_program()
        html = report_on_a_real_move()
        with chromium() as browser:
            screenshot_report_top(browser, html, asked.folder)
        return
    unknown = set(asked.kind) - set(PAGES)
    if unknown:
        parser.error(f"no such kind: {', '.join(sorted(unknown))}")
    asked.folder.mkdir(parents=True, exist_ok=True)
    with chromium() as browser:
        for shape in asked.kind:
            screenshot_report(browser, shape, asked.folder)
    print(f"{(len(VIEWS) + 1) * len(asked.kind)} pictures in {asked.folder}")


if __name__ == "__main__":
    main()
