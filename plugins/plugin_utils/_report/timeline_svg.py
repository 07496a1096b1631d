# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Compute the position of everything in the SVG of the timeline.

The milliseconds that matter are a hundredth of a run. So the axis has up to three panels (before, close up and after),
each with its own scale. Pure. Its colours are in roles/report/templates/report.css. This module is private to the
collection redis_ha.sentinel.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from .lanes import STATES, Lane, Trace
from .wording import duration

CHARACTER_PX = 6.6
"""The width of an average character at 11 px, in a font that is rather wide."""

_STEPS_MS = tuple(base * 10.0**power for power in range(-1, 7) for base in (1, 2, 5))


@dataclass(frozen=True)
class Style:
    """The dimensions of the wide or the narrow chart. Row labels go beside the rows, or above them if narrow."""

    name: str
    width: int
    names_width: int
    row_height: int
    bar_height: int
    outer_panel: float
    longest_name: int

    @property
    def names_above(self) -> bool:
        return self.names_width == 0


WIDE = Style("wide", 960, 178, 34, 22, 0.17, 26)
NARROW = Style("narrow", 336, 0, 44, 22, 0.13, 30)


@dataclass(frozen=True)
class Bar:
    """A rectangle in the timeline chart, which shows how long a server or the module stayed in one state."""

    x: float
    width: float
    state: str
    label: str
    title: str

    @property
    def label_width(self) -> float:
        """Return the width of the label with a little space around it."""
        return min(self.width, len(self.label) * CHARACTER_PX + 4)


@dataclass(frozen=True)
class LaneRow:
    """The position, label and bars of one row of the chart."""

    y: float
    kind: str
    role: str
    name: str
    full_name: str
    bars: tuple[Bar, ...]


@dataclass(frozen=True)
class Tick:
    """A labelled tick on the time axis of the timeline chart."""

    x: float
    label_x: float
    label: str


@dataclass(frozen=True)
class Panel:
    """A section of the timeline chart with its own time scale, so that a short period can be magnified."""

    x: float
    width: float
    start_ms: float
    end_ms: float
    close_up: bool
    caption: str
    caption_x: float
    ticks: tuple[Tick, ...]

    def at(self, ms: float) -> float:
        inside_ms = min(max(ms, self.start_ms), self.end_ms)
        return self.x + self.width * (inside_ms - self.start_ms) / (self.end_ms - self.start_ms)


@dataclass(frozen=True)
class Stop:
    """The labelled band that marks the write pause across all rows of the timeline chart."""

    x: float
    width: float
    y: float
    label: str


@dataclass(frozen=True)
class Flag:
    """A labelled vertical line that marks a key moment, such as the promotion, in the timeline chart."""

    x: float
    y: float
    label: str
    length_px: float

    @property
    def end_x(self) -> float:
        return self.x + FLAG_GAP + self.length_px


@dataclass(frozen=True)
class Legend:
    """An entry in the timeline chart's legend, which explains the colour and pattern of one state."""

    state: str
    label: str
    meaning: str


@dataclass(frozen=True)
class TimelineSvg:
    """The computed layout of the timeline chart, from which the template draws the SVG."""

    style: Style
    height: float
    lanes_top: float
    lanes_bottom: float
    panels: tuple[Panel, ...]
    rows: tuple[LaneRow, ...]
    stop: Stop | None
    flags: tuple[Flag, ...]
    legend: tuple[Legend, ...]


MINUS = "\N{MINUS SIGN}"
PANEL_GAP = 14.0
STOP_ROW = 24.0
FLAG_ROW = 15.0
FLAG_GAP = 4.0
CAPTION_ROW = 18.0
AXIS_ROW = 24.0


def draw(trace: Trace, style: Style) -> TimelineSvg:
    """Compute the layout of the timeline chart: the position of every panel, bar and label."""
    panels = _panels(trace, style, 0.0)
    spare, sticks_out = 0.0, 1.0
    while sticks_out > 0 and spare < style.width / 3:
        # The name of the last moment may stick out on the right. Then the panels become narrower.
        sticks_out = max((flag.end_x for flag in _flags(trace, panels, 0.0)), default=0.0) - style.width
        if sticks_out > 0:
            spare += sticks_out + 1
            panels = _panels(trace, style, spare)
    stop = _stop(trace, panels, 6.0)
    flags = _flags(trace, panels, 6.0 + (STOP_ROW if stop else 0.0))
    lanes_top = max((flag.y + FLAG_ROW for flag in flags), default=6.0) + 6
    names = short_names(lane.address for lane in trace.lanes)
    rows = tuple(
        _row(lane, names, panels, style, lanes_top + style.row_height * number)
        for number, lane in enumerate(trace.lanes)
    )
    lanes_bottom = lanes_top + style.row_height * len(rows)
    used = {segment.state for lane in trace.lanes for segment in lane.segments}
    return TimelineSvg(
        style=style,
        height=lanes_bottom + AXIS_ROW + (CAPTION_ROW if len(panels) > 1 else 0),
        lanes_top=lanes_top,
        lanes_bottom=lanes_bottom,
        panels=panels,
        rows=rows,
        stop=stop,
        flags=flags,
        legend=tuple(Legend(state, *texts) for state, texts in STATES.items() if state in used),
    )


def relative(ms: float) -> str:
    """Format the label of an axis tick, such as ``+20 ms``."""
    if ms == 0:
        return "0"
    sign = "+" if ms > 0 else MINUS
    return f"{sign}{abs(ms) / 1000:g} s" if abs(ms) >= 1000 else f"{sign}{abs(ms):g} ms"


def moment(ms: float) -> str:
    """Format an offset from the zero of the time axis as a signed, rounded duration."""
    sign = "+" if ms > 0 else MINUS
    return f"{sign}{duration(abs(ms))}" if abs(ms) >= 0.05 else "0"


def short_names(addresses: Iterable[str]) -> dict[str, str]:
    """Map each address to ``host:port`` without the domain, unless that would make two hosts look the same."""
    wanted = unique(addresses)
    hosts = {address: address.rpartition(":")[0] for address in wanted}
    labels = {host: host.split(".")[0] if host[:1].isalpha() else host for host in hosts.values()}
    if len(set(labels.values())) < len(labels):
        return {address: address for address in wanted}
    return {address: f"{labels[host]}:{address.rpartition(':')[2]}" for address, host in hosts.items()}


def unique(values: Iterable[str]) -> tuple[str, ...]:
    return tuple(dict.fromkeys(value for value in values if value))


def shorten(name: str, longest: int) -> str:
    """Shorten a name in its middle. More is kept of its end, because hosts and ports differ there."""
    if len(name) <= longest:
        return name
    tail = longest * 2 // 3
    return f"{name[: max(0, longest - tail - 1)]}…{name[-tail:]}"


def _panels(trace: Trace, style: Style, spare: float) -> tuple[Panel, ...]:
    start_ms, end_ms = trace.focus_ms
    if end_ms <= start_ms:
        end_ms = start_ms + 1.0
    last_ms = max(trace.end_ms, end_ms)
    length_ms = end_ms - start_ms
    # A very short time before or after the close-up needs no panel of its own.
    if start_ms < length_ms * 0.15:
        start_ms = 0.0
    if last_ms - end_ms < length_ms * 0.15:
        end_ms = last_ms
    stretches = [
        (first_ms, until_ms)
        for first_ms, until_ms in ((0.0, start_ms), (start_ms, end_ms), (end_ms, last_ms))
        if until_ms > first_ms
    ]
    room = style.width - spare - style.names_width - 2 - PANEL_GAP * (len(stretches) - 1)
    outer = round(room * style.outer_panel)
    panels, x = [], float(style.names_width)
    for first_ms, until_ms in stretches:
        close_up = first_ms == start_ms
        width = room - outer * (len(stretches) - 1) if close_up else float(outer)
        first = x == style.names_width
        caption = _caption(until_ms - first_ms, close_up, first, style) if len(stretches) > 1 else ""
        ticks = _ticks(first_ms, until_ms, x, width, trace.zero_ms)
        half = len(caption) * CHARACTER_PX / 2
        caption_x = min(max(x + width / 2, half), style.width - half)
        panels.append(Panel(x, width, first_ms, until_ms, close_up, caption, caption_x, ticks))
        x += width + PANEL_GAP
    return tuple(panels)


def _caption(length_ms: float, close_up: bool, first: bool, style: Style) -> str:
    if close_up:
        return f"close up: {duration(length_ms)}"
    if style.names_above:
        return duration(length_ms)
    return f"{duration(length_ms)} before" if first else f"{duration(length_ms)} after"


def _ticks(start_ms: float, end_ms: float, x: float, width: float, zero_ms: float) -> tuple[Tick, ...]:
    scale = width / (end_ms - start_ms)
    step_ms = next((step for step in _STEPS_MS if step * scale >= 62), _STEPS_MS[-1])
    first = -int((zero_ms - start_ms) // step_ms)
    ticks = []
    for number in range(first, first + 40):
        ms = zero_ms + number * step_ms
        tick_x = x + (ms - start_ms) * scale
        # At the right edge, a label would run into the label of the next panel.
        if ms > end_ms or tick_x > x + width - 16:
            break
        label = relative(number * step_ms)
        if tick_x >= x + 12 or number == 0:
            # A long label would be cut at the edge of the SVG.
            ticks.append(Tick(tick_x, min(max(tick_x, x + 4), x + width - len(label) * CHARACTER_PX / 2), label))
    return tuple(ticks)


def _row(lane: Lane, names: Mapping[str, str], panels: tuple[Panel, ...], style: Style, y: float) -> LaneRow:
    bars = [
        _bar(lane, panel, segment.state, max(segment.start_ms, panel.start_ms), min(segment.end_ms, panel.end_ms))
        for panel in panels
        for segment in lane.segments
        if segment.end_ms > panel.start_ms and segment.start_ms < panel.end_ms
    ]
    name = shorten(names.get(lane.address, "this run"), style.longest_name)
    return LaneRow(y, lane.kind, lane.role, name, lane.address or name, tuple(bars))


def _bar(lane: Lane, panel: Panel, state: str, start_ms: float, end_ms: float) -> Bar:
    x = panel.at(start_ms)
    width = panel.at(end_ms) - x
    label = state if lane.kind == "program" else STATES[state][0]
    shown = label if len(label) * CHARACTER_PX + 8 <= width else ""
    return Bar(x, max(width, 1.0), _colour(lane, state), shown, f"{label}, {duration(end_ms - start_ms)}")


def _colour(lane: Lane, state: str) -> str:
    """Return the colour of the bar for ``state`` in one row (``lane``) of the timeline chart.

    In the module's own row, the steps alternate between two colours.
    """
    if lane.kind != "program":
        return state
    felt = [segment.state for segment in lane.segments if segment.state not in _QUIET_STAGES]
    if state in _QUIET_STAGES:
        return "stage"
    return "step-odd" if felt.index(state) % 2 else "step"


_QUIET_STAGES = ("prepare", "settle", "join", "finish")


def _close_up(panels: tuple[Panel, ...]) -> Panel:
    return next(panel for panel in panels if panel.close_up)


def _stop(trace: Trace, panels: tuple[Panel, ...], y: float) -> Stop | None:
    panel = _close_up(panels)
    shown = [stop for stop in trace.stops if stop.start_ms >= panel.start_ms]
    if not shown:
        return None
    start_ms, end_ms = shown[-1].start_ms, shown[-1].end_ms
    x = panel.at(start_ms)
    if end_ms is None:
        return Stop(x, panel.at(panel.end_ms) - x, y, "writes stopped")
    return Stop(x, panel.at(end_ms) - x, y, f"write pause: {duration(end_ms - start_ms)}")


def _flags(trace: Trace, panels: tuple[Panel, ...], top: float) -> tuple[Flag, ...]:
    """Position the labels of the key moments, staggered so that none overlaps another label or a marker line."""
    panel = _close_up(panels)
    flags: list[Flag] = []
    row, taken_to = -1, 0.0
    for mark in trace.marks:
        if not panel.start_ms <= mark.at_ms <= panel.end_ms:
            continue
        x = panel.at(mark.at_ms)
        row = 0 if x > taken_to + FLAG_GAP else row + 1
        label = f"{mark.label} {moment(mark.at_ms - trace.zero_ms)}"
        flags.append(Flag(x, top + FLAG_ROW * row, label, len(label) * CHARACTER_PX))
        taken_to = max(taken_to, flags[-1].end_x)
    return tuple(flags)
