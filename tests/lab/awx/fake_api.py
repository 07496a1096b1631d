# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stands in for AWX, with as much of its API as the modules of awx.awx use. It stores the objects that AWX would, and runs no jobs."""

from __future__ import annotations

import json
from http import HTTPStatus
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from lab.awx.validation import credential_type_errors, survey_errors
from lab.checkout import COLLECTIONS
from lab.errors import NotAvailableError
from lab.servers.web_server import Answer, HttpRequest, WebServer

TOKEN = "the-token-of-a-test"
# These paths below an object have answers of their own. Every other path below an object is a list of related objects.
_SPEC, _APPROVAL = "survey_spec", "create_approval_template"
LINKS = ("success_nodes", "failure_nodes", "always_nodes")
_TEMPLATES = ("job_templates", "workflow_job_templates", "projects")
_ROLES = {"job_templates": ("read", "execute"), "workflow_job_templates": ("read", "execute", "approval")}
_DEFAULTS: dict[str, dict[str, Any]] = {
    "credentials": {"kind": None},
    "projects": {"scm_branch": "", "credential": None, "status": "never updated"},
}

Item = dict[str, Any]
Reply = tuple[HTTPStatus, Any]


class FakeAwx(WebServer):
    """A web server on loopback that answers like AWX until the `with` block ends.

    Attributes:
        items: The objects, by kind and by id.
        surveys: The survey of each object that has one, by the path of the object.
        belonging: The ids in each list of related objects, by the path of the object and the name of the list.
        launches: For each workflow, by name, what a launch would have run after each request. See `launch`.
        is_system_administrator: Whether the user may create and change credential types.
        missing_branches: The branches that a project update cannot fetch. AWX launches no job of a project that has `failed`.
        prefix: Where the API is. Automation Platform 2.5 has it below `/api/controller/`.
    """

    def __init__(self, prefix: str = "/api/", **names: list[str]) -> None:
        """Create the objects that exist from the beginning: `names` has their names, by kind."""
        self.items: dict[str, dict[int, Item]] = {}
        self.surveys: dict[str, Any] = {}
        self.belonging: dict[tuple[str, str], list[int]] = {}
        self.launches: dict[str, set[tuple[str, ...]]] = {}
        self.prefix = f"{prefix}v2/"
        self.is_system_administrator = True
        self.missing_branches: set[str] = set()
        self._next_id = 0
        for kind, there in names.items():
            for name in there:
                self.make(kind, {"name": name})
        super().__init__(self._answer)

    @property
    def environment(self) -> dict[str, str]:
        """The environment variables with which the modules find this server and log in."""
        prefix = self.prefix.removesuffix("v2/")
        other = {} if prefix == "/api/" else {"CONTROLLER_OPTIONAL_API_URLPATTERN_PREFIX": prefix}
        return {"CONTROLLER_HOST": self.url, "CONTROLLER_OAUTH_TOKEN": TOKEN, **other}

    def named(self, kind: str) -> dict[str, Item]:
        """The objects of a kind, by name. The nodes of workflows are listed by their identifier."""
        return {it.get("identifier") or it["name"]: it for it in self.items.get(kind, {}).values()}

    def nodes_of(self, workflow: str) -> dict[int, Item]:
        """The nodes of a workflow, by id."""
        there = self.named("workflow_job_templates")[workflow]["id"]
        nodes = self.items.get("workflow_job_template_nodes", {})
        return {number: it for number, it in nodes.items() if it["workflow_job_template"] == there}

    def roles_of(self, team: str) -> set[tuple[str, str]]:
        """The roles of a team, each with the name of its object."""
        there = self.named("teams")[team]["id"]
        roles = self.items["roles"].values()
        return {(it["name"], it["of"]) for it in roles if there in self.belonging.get((it["url"], "teams"), ())}

    def launch(self, workflow: str) -> list[str]:
        """The names of what a launch would run if all of it succeeded, in order. What starts at the same time is joined by ` & `.

        As in the `WorkflowDAG` of AWX, each node without a parent starts at once, and a node without a template counts as failed.
        """
        nodes = self.nodes_of(workflow)
        kinds = ("job_templates", "workflow_approval_templates")
        names = {number: it["name"] for kind in kinds for number, it in self.items.get(kind, {}).items()}
        starting = nodes.keys() - {child for node in nodes.values() for link in LINKS for child in node[link]}
        run = []
        while starting:
            together, following = [], set()
            for node in (nodes[number] for number in sorted(starting)):
                template = node.get("unified_job_template")
                if template:
                    together.append(names[template] + (" --check" if node.get("job_type") == "check" else ""))
                following |= {*node["success_nodes" if template else "failure_nodes"], *node["always_nodes"]}
            run += [" & ".join(together)] if together else []
            starting = following
        return run

    def _answer(self, asked: HttpRequest) -> Answer:
        if asked.headers.get("Authorization") != f"Bearer {TOKEN}":
            return HTTPStatus.UNAUTHORIZED, b'{"detail": "Who are you?"}'
        parts = urlsplit(asked.path)
        status, answer = self._do(
            asked.method, parts.path, dict(parse_qsl(parts.query)), json.loads(asked.body or "{}")
        )
        for workflow in self.named("workflow_job_templates"):
            self.launches.setdefault(workflow, set()).add(tuple(self.launch(workflow)))
        return status, b"" if answer is None else json.dumps(answer).encode()

    def _do(self, method: str, path: str, query: dict[str, str], sent: Item) -> Reply:
        """Carry out a request, and return the status and the content of the answer."""
        if not path.startswith(self.prefix):
            return HTTPStatus.NOT_FOUND, {"detail": "Not found."}
        kind, *rest = path.removeprefix(self.prefix).strip("/").split("/")
        if kind == "credential_types" and method != "GET" and not self.is_system_administrator:
            return HTTPStatus.FORBIDDEN, {"detail": "You do not have permission to perform this action."}
        if not rest:
            return self._create(kind, sent) if method == "POST" else (HTTPStatus.OK, _listed(self._found(kind, query)))
        item = self.items.get(kind, {}).get(int(rest[0]))
        if item is None:
            return HTTPStatus.NOT_FOUND, {"detail": "Not found."}
        if rest[1:]:
            return self._below(method, item, rest[1], sent)
        return self._change(method, kind, item, sent)

    def _change(self, method: str, kind: str, item: Item, sent: Item) -> Reply:
        if method == "DELETE":
            del self.items[kind][item["id"]]
            return HTTPStatus.NO_CONTENT, None
        if kind == "execution_environments" and sent.get("organization") not in (None, item.get("organization")):
            refusal = "Cannot change the organization of an execution environment"
            return HTTPStatus.BAD_REQUEST, {"organization": [refusal]}
        item.update(_of_an_approval(sent) if kind == "workflow_approval_templates" else sent)
        return HTTPStatus.OK, item

    def make(self, kind: str, fields: Item) -> Item:
        """Create an object, as a user of AWX would."""
        self._next_id += 1
        url = f"{self.prefix}{kind}/{self._next_id}/"
        made = {
            "scm_revision": "",
            **_DEFAULTS.get(kind, {}),
            **fields,
            "id": self._next_id,
            "type": kind.removesuffix("s"),
            "url": url,
            "related": {name: f"{url}{name}/" for name in (_SPEC, "update")},
            "summary_fields": {},
        }
        if kind == "workflow_job_template_nodes":
            made |= {link: self.belonging.setdefault((url, link), []) for link in LINKS}
        self.items.setdefault(kind, {})[self._next_id] = made
        made["summary_fields"]["object_roles"] = {
            f"{role}_role": {"id": self.make("roles", {"name": role, "of": fields["name"]})["id"]}
            for role in _ROLES.get(kind, ())
        }
        return made

    def _create(self, kind: str, sent: Item) -> Reply:
        if kind == "credential_types" and (faults := credential_type_errors(sent)):
            return HTTPStatus.BAD_REQUEST, {"error": faults}
        return HTTPStatus.CREATED, self.make(kind, sent)

    def _survey(self, method: str, url: str, sent: Item) -> Reply:
        if method == "POST":
            if faults := survey_errors(sent):
                return HTTPStatus.BAD_REQUEST, {"error": faults}
            self.surveys[url] = sent
        return HTTPStatus.OK, self.surveys.get(url, {})

    def _found(self, kind: str, query: dict[str, str]) -> list[Item]:
        kinds = _TEMPLATES if kind == "unified_job_templates" else (kind,)
        there = [it for each in kinds for it in self.items.get(each, {}).values()]
        either = {field.removeprefix("or__"): value for field, value in query.items() if field.startswith("or__")}
        every = {field: value for field, value in query.items() if not field.startswith("or__")}
        return [
            it
            for it in there
            if all(self._field(it, field) == value for field, value in every.items())
            and (not either or any(self._field(it, field) == value for field, value in either.items()))
        ]

    def _field(self, item: Item, field: str) -> str:
        """The value by which AWX filters. `a__b` is the field b of the object that a refers to."""
        first, _separator, rest = field.partition("__")
        return self._field(self.items[f"{first}s"][item[first]], rest) if rest else str(item.get(first))

    def _below(self, method: str, item: Item, name: str, sent: Item) -> Reply:
        url = item["url"]
        if name == _SPEC:
            return self._survey(method, url, sent)
        if name == _APPROVAL:
            made = self.make("workflow_approval_templates", _of_an_approval(sent))
            item["unified_job_template"], item["related"]["unified_job_template"] = made["id"], made["url"]
            return HTTPStatus.CREATED, made
        if name == "update":
            has_failed = item["scm_branch"] in self.missing_branches
            item["status"] = "failed" if has_failed else "successful"
            done = {"status": item["status"], "finished": True, "failed": has_failed, "started": "", "elapsed": 0}
            return HTTPStatus.ACCEPTED, self.make("project_updates", done)
        return self._related(method, self.belonging.setdefault((url, name), []), name, sent)

    def _related(self, method: str, ids: list[int], name: str, sent: Item) -> Reply:
        every = {number: it for items in self.items.values() for number, it in items.items()}
        if method != "POST":
            return HTTPStatus.OK, _listed([every[each] for each in ids])
        if sent.get("disassociate"):
            ids.remove(sent["id"])
        elif name == "credentials" and every[sent["id"]]["credential_type"] in (
            every[it]["credential_type"] for it in ids
        ):
            return HTTPStatus.BAD_REQUEST, {"error": "Cannot assign multiple credentials of one type."}
        else:
            ids.append(sent["id"])
        return HTTPStatus.NO_CONTENT, None


def _of_an_approval(sent: Item) -> Item:
    """The fields that AWX keeps of an approval. It drops the others without an error."""
    kinds = {"name": str, "description": str, "timeout": int}
    return {field: kind(sent[field]) for field, kind in kinds.items() if field in sent}


def _listed(found: list[Item]) -> Item:
    return {"count": len(found), "next": None, "previous": None, "results": found}


def require_awx_modules() -> None:
    """Check that the modules of awx.awx are installed.

    Raises:
        NotAvailableError: They are not installed.
    """
    if not (COLLECTIONS / "ansible_collections" / "awx" / "awx" / "MANIFEST.json").exists():
        raise NotAvailableError("the collection awx.awx is not in .cache/collections: make setup")
