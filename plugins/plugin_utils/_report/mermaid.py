# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The diagrams of the Markdown report, in Mermaid.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

import re

from .markdown import Safe, block
from .sequence import NOTE, REPLY, SequenceDiagram
from .states import StateDiagram

_PLAIN = re.compile(r"[^A-Za-z0-9 .,:/()+\u2026\u2192\u2212-]")


def _mermaid_text(value: str) -> str:
    """Escape a text for Mermaid: a character that may have a meaning there is written as its character code."""
    text = _PLAIN.sub(lambda found: f"#{ord(found[0])};", value)
    # The word "end" closes a block in Mermaid, so its first letter is written as a character code.
    return re.sub(r"(?i)\b(end)\b", lambda found: f"#{ord(found[0][0])};{found[0][1:]}", text) or "-"


def mermaid_sequence(sequence: SequenceDiagram) -> Safe:
    """Return the sequence as a Mermaid sequence diagram, in a block of code."""
    numbers = {participant.key: f"p{number}" for number, participant in enumerate(sequence.participants)}
    lines = ["sequenceDiagram"]
    for participant in sequence.participants:
        called = _mermaid_text(participant.role) + (
            f"<br/>{_mermaid_text(participant.name)}" if participant.name else ""
        )
        lines.append(f"    participant {numbers[participant.key]} as {called}")
    for message in sequence.messages:
        text = f"{_mermaid_text(sequence.when(message))}: {_mermaid_text(message.full_text)}"
        source, target = numbers[message.source], numbers[message.target]
        if message.kind == NOTE:
            lines.append(f"    Note over {source}: {text}")
        else:
            arrow = "-->>" if message.kind == REPLY else "->>"
            lines.append(f"    {source}{arrow}{target}: {text}")
    return block("\n".join(lines), "mermaid")


def mermaid_states(diagram: StateDiagram) -> Safe:
    """Return the states of the deployment as a Mermaid state diagram, in a block of code."""
    lines = ["stateDiagram-v2"]
    for state in diagram.outer_states:
        lines.append(f'    state "{_mermaid_text(f"{state.title}: {state.detail}")}" as {state.key}')
    lines.append("    state Promoting {")
    for state in diagram.inner_states:
        lines.append(f'        state "{_mermaid_text(f"{state.title}: {state.detail}")}" as {state.key}')
    lines.append(f"        [*] --> {diagram.inner_states[0].key}")
    lines += [f"        {_mermaid_step(step.source, step.target, step.text)}" for step in diagram.inner_steps]
    lines += ["    }", "    [*] --> Ready"]
    inner = set(diagram.inner_steps)
    lines += [
        f"    {_mermaid_step(step.source, step.target, step.text)}" for step in diagram.steps if step not in inner
    ]
    return block("\n".join(lines), "mermaid")


def _mermaid_step(source: str, target: str, text: str) -> str:
    return f"{source} --> {target}" + (f": {_mermaid_text(text)}" if text else "")
