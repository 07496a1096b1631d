# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""What AWX 24.6.1 demands of a survey, of an answer and of a credential type. Each function lists what AWX would refuse.

In the source of AWX the rules are in `_validate_spec_data`, `_survey_element_validation`, `CredentialTypeSerializer`, `CredentialTypeInputField`
and `CredentialTypeInjectorField`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import jinja2
from jinja2.sandbox import ImmutableSandboxedEnvironment

Item = Mapping[str, Any]
Types = Mapping[str, type | tuple[type, ...]]

_TEXTS = ("text", "textarea", "password")
_CHOICES = ("multiplechoice", "multiselect")
_DEFAULTS: Types = {**dict.fromkeys(_TEXTS + _CHOICES, str), "integer": int, "float": (int, float)}
_NAME = "[A-Za-z_][A-Za-z0-9_]*"
_FIELD: Types = {
    **dict.fromkeys(("id", "label", "help_text", "type", "format"), str),
    **dict.fromkeys(("multiline", "secret", "ask_at_runtime"), bool),
    "choices": list,
    "default": object,
}
_KEPT_BY_AWX = re.compile(
    r"ANSIBLE_\w*|VIRTUAL_ENV|(PYTHON)?PATH|(JOB|INVENTORY|INVENTORY_SOURCE|INVENTORY_UPDATE|AD_HOC_COMMAND)_ID|REST_API_(URL|TOKEN)|MAX_EVENT_RES"
    r"|CALLBACK_(QUEUE|CONNECTION)|CACHE|JOB_CALLBACK_DEBUG|INVENTORY_HOSTVARS|AWX_HOST|PROJECT_REVISION|SUPERVISOR_CONFIG_PATH"
)


def _needs(item: Item, types: Types) -> list[str]:
    return [
        f"{key} is missing or has the wrong type" for key, kind in types.items() if not isinstance(item.get(key), kind)
    ]


def _allows(item: Item, types: Types) -> list[str]:
    return [f"{key} is unknown or has the wrong type" for key in item if not isinstance(item[key], types.get(key, ()))]


def _twice(names: Sequence[str]) -> list[str]:
    return [f"{name} is there twice" for name in dict.fromkeys(names) if names.count(name) > 1]


def _lines(choices: str | Sequence[str]) -> list[str]:
    return [line for line in choices.splitlines() if line.strip()] if isinstance(choices, str) else list(choices)


def survey_errors(survey: Item) -> list[str]:
    """Why AWX would not store a survey."""
    if faults := _needs(survey, {"name": str, "description": str, "spec": list}):
        return faults
    questions = survey["spec"]
    faults = [f"{it.get('variable')}: {fault}" for it in questions for fault in _question_faults(it)]
    return faults + _twice([it.get("variable") for it in questions]) if questions else ["there is no question"]


def _question_faults(question: Item) -> Iterator[str]:
    yield from _needs(question, {"type": str, "question_name": str, "variable": str, "required": bool})
    kind, default = str(question.get("type")), question.get("default", "")
    yield from (f"{key} is no integer" for key in ("min", "max") if not isinstance(question.get(key), int | None))
    if kind not in _DEFAULTS:
        yield "the type is unknown"
    elif default != "" and not isinstance(default, _DEFAULTS[kind]):
        yield "the default has the wrong type"
    elif str(default).startswith("$encrypted$"):
        yield "the default begins with a reserved word"
    elif kind in _CHOICES:
        yield from _choice_faults(question, _lines(default))


def _choice_faults(question: Item, chosen: Sequence[str]) -> Iterator[str]:
    if "choices" not in question:
        yield "there are no choices"
    elif not set(chosen) <= set(_lines(question["choices"])):
        yield "the default is no choice"
    elif len(chosen) > 1 and question["type"] == "multiplechoice":
        yield "there are several defaults"


def accepts_answer(question: Item, answer: Any) -> bool:
    """Whether AWX takes this answer. It also gives a job the default of a question only if it would take that as an answer."""
    kind = question["type"]
    if kind in _CHOICES:
        chosen = answer if kind == "multiselect" else [answer]
        return isinstance(chosen, list) and all(it in _lines(question["choices"]) for it in chosen)
    if isinstance(answer, bool) or not isinstance(answer, _DEFAULTS[kind]):
        return False
    size: Any = len(answer) if isinstance(answer, str) else answer
    least, most = question.get("min"), question.get("max")
    return bool((least is None or least <= size) and (most is None or size <= most))


def credential_type_errors(kind: Item) -> list[str]:
    """Why AWX would not store a credential type."""
    inputs, injectors = kind.get("inputs", {}), kind.get("injectors", {})
    fields = inputs.get("fields", [])
    names = [field.get("id") for field in fields]
    return [
        *([] if kind.get("kind") in ("cloud", "net") else ["the kind is neither cloud nor net"]),
        *_allows(inputs, {"fields": list, "required": list}),
        *(f"{field.get('id')}: {fault}" for field in fields for fault in _field_faults(field)),
        *_twice(names),
        *_allows(injectors, dict.fromkeys(("file", "env", "extra_vars"), dict)),
        *_injector_faults(injectors),
        *_template_faults(injectors, names),
    ]


def _field_faults(field: Item) -> list[str]:
    wanted = {"string": str, "boolean": bool}.get(field.get("type", "string"))
    choices = field.get("choices", ["any"])
    rules = {
        "the id is no name of a variable, or reserved": re.fullmatch(f"(?!tower$){_NAME}", str(field.get("id"))),
        "the type is unknown": wanted,
        "the format is unknown": field.get("format", "url") in ("url", "ssh_private_key"),
        "the default has the wrong type": "default" not in field or type(field["default"]) is wanted,  # pylint: disable=unidiomatic-typecheck  # no subclass
        "the choices are not different texts": choices
        and len({it for it in choices if isinstance(it, str)}) == len(choices),
        "a boolean has a key of texts": wanted is not bool
        or not {"choices", "multiline", "format", "secret"} & set(field),
        "only the types of AWX may ask at run time": not field.get("ask_at_runtime"),
    }
    broken = [text for text, holds in rules.items() if not holds]
    return [*_needs(field, {"id": str, "label": str}), *_allows(field, _FIELD), *broken]


def _injector_faults(injectors: Item) -> Iterator[str]:
    files = injectors.get("file", {})
    yield from (f"{name} is no name of a file" for name in files if not re.fullmatch(rf"template(\.{_NAME})?", name))
    if "template" in files and len(files) > 1:
        yield "one of several files has no name"
    for name, text in injectors.get("env", {}).items():
        if not re.fullmatch(_NAME, name) or _KEPT_BY_AWX.fullmatch(name):
            yield f"{name} may not be set"
        if not (isinstance(text, str) and text.isascii()):
            yield f"{name} is no text in ASCII"


def _template_faults(injectors: Item, fields: Sequence[str]) -> Iterator[str]:
    files = injectors.get("file", {})
    named = {name.removeprefix("template."): "a path" for name in files}
    known = {**dict.fromkeys(fields, "a value"), "tower": {"filename": "a path" if "template" in files else named}}
    environment = ImmutableSandboxedEnvironment(undefined=jinja2.StrictUndefined, finalize=_no_namespace)
    for name, text in (item for injector in injectors.values() for item in injector.items()):
        try:
            environment.from_string(str(text)).render(known)
        except jinja2.TemplateError:
            yield f"{name} cannot be filled in"


def _no_namespace(value: object) -> object:
    if isinstance(value, dict):
        raise jinja2.UndefinedError("this is no single value")
    return value
