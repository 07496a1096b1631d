# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The task files of hooks are found in the operator's project, and never in the collection. They are read before they run."""

import json
import subprocess
import sys

import pytest
from ansible.release import __version__
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.task_files import find
from packaging.version import Version

from lab.checkout import CHECKOUT


def test_hook_files_are_searched_in_play_working_and_playbook_directories(tmp_path, monkeypatch):
    paths = {name: tmp_path / name for name in ("play/tasks/a.yml", "here/b.yml", "site/c.yml", "site/site.yml")}
    for path in paths.values():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    monkeypatch.chdir(tmp_path / "here")
    options = {f"{name}_tasks": f"{name}.yml" for name in ("a", "b", "c", "plan")}
    options |= {"maintenance_tasks": "reboot", "none_tasks": "", "timeout": 3}
    search_path = [str(CHECKOUT / "roles/failover"), str(tmp_path / "play")]
    found = find(options, "failover", search_path, [str(paths["site/site.yml"])])
    assert [found["files"][f"{name}_tasks"] for name in "abc"] == list(map(str, paths.values()))[:3]
    assert (found["files"]["maintenance_tasks"], found["files"]["none_tasks"]) == (
        "redis_ha_maintenance_reboot.yml",
        "",
    )
    (missing,) = filter(None, found["missing"].values())
    assert missing.startswith("failover_plan_tasks: the file plan.yml was not found. Searched: ")
    assert str(tmp_path / "here/plan.yml") in missing


PLAYBOOK = "- hosts: all\n  tasks: []\n"
FILES = {
    "a playbook": (PLAYBOOK, "rejected", "is a playbook"),
    "a list of playbooks": ("- import_playbook: other.yml", "rejected", "is a playbook"),
    "no YAML": ("- debug: {msg: hunter2", "rejected", "is not valid YAML"),
    "no list": ("debug: {}", "rejected", "other than a list of tasks"),
    "a mistyped keyword": ("- {name: '{{ a }}', debug: {}, becom: true}", "rejected", "'{ { a }}' in"),
    "a mistyped module": ("- block: [{servce: {name: hunter2}}]", "rejected", "servce"),
    "a loop on a block": ("- {block: [{debug: {}}], loop: [1]}", "rejected", "'loop' is not a valid attribute"),
    "become on an include": ("- {include_tasks: good.yml, become: true}", "rejected", "'become' is not a valid"),
    "a broken import": ("- {import_tasks: broken.yml, when: false}", "rejected", "broken.yml is a playbook"),
    "a broken include": ("- {include_tasks: {file: broken.yml}, when: false}", "warnings", "broken.yml is a playbook"),
    "a notify": ("- block: [{debug: {}, notify: Restart}]", "rejected", "the playbook has no handlers"),
    "a notify beside a role": ("- include_role: {name: cordon}\n- {debug: {}, notify: Restart}", "", ""),
    "a missing include": ("- include_tasks: later.yml", "warnings", "later.yml, which was not found"),
    "a missing template": ("- template: {src: redis.j2, dest: /a}", "warnings", "needs redis.j2, which was not found"),
    "a missing file to copy": ("- copy: src=redis.conf dest=/a", "warnings", "needs redis.conf, which was not found"),
    "a missing role": (
        "- import_role: {name: motd}",
        "warnings",
        "the role motd, which was not found. Ansible looks in",
    ),
    "a missing full path": (
        "- script: /no/such.sh a",
        "warnings",
        "/no/such.sh, which was not found. Correct that path",
    ),
    "two faults": ("- include_vars: a.yml\n- script: {cmd: b.sh}", "warnings", "needs b.sh"),
    "roles of collections": ("- include_role: {name: some.other.role}\n- include_role: {name: cordon}", "", ""),
    "sources": (
        "- template: {src: good.yml}\n- copy: {src: '{{ a }}'}\n- copy: {src: /a, remote_src: true}\n- copy: {content: a}",
        "",
        "",
    ),
    "a module of a role": ("- import_role: {name: own}\n- own_module:", "warnings", "own_module"),
    "a lookup of a role": (
        "- import_role: {name: own}\n- {ansible.builtin.debug: , with_own: a}",
        "warnings",
        "with_own",
    ),
    "the same on an include": (
        "- import_role: {name: own}\n- {include_tasks: good.yml, with_own: a}",
        "warnings",
        "with_own",
    ),
    "a lookup behind a template": ("- import_tasks: '{{ a }}'\n- {debug: , with_own: a}", "warnings", "with_own"),
    "a mistyped lookup": ("- {ansible.builtin.debug: , with_itemz: a}", "rejected", "with_itemz"),
    "a lookup of an included role": ("- include_role: {name: own}\n- {debug: , with_own: a}", "rejected", "with_own"),
    "a mistyped keyword after a role": (
        "- import_role: {name: own}\n- {ansible.builtin.debug: , with_items: [a], becom: true}",
        "rejected",
        "becom",
    ),
    "a templated include": ("- include_tasks: '{{ kind }}.yml'\n- import_tasks: '{{ kind }}.yml'", "", ""),
    "a file that includes itself": ("- {include_tasks: work.yml, when: again}", "", ""),
    "nothing": ("---\n", "", ""),
    "an empty entry": ("-\n- debug:", "", ""),
    "a vault": ("$ANSIBLE_VAULT;1.1;AES256\n6162\n", "", ""),
    "a source from the vault": ('- copy: {src: !vault "$ANSIBLE_VAULT;1.1;AES256\\n6162", dest: /a}', "", ""),
    "a file from the vault": ('- include_vars: {file: !vault "$ANSIBLE_VAULT;1.1;AES256\\n6162"}', "", ""),
    "other forms": (
        """
- action: "{{ manager }} name=redis"
- local_action: command true
- {shell: echo a=b, args: {chdir: /}, with_items: [1], notify: x, register: y, when: a is b}
- {meta: flush_handlers}
- {include_role: {name: "{{ own }}"}, loop: [1]}
- block: [{uri: {url: x}, vars: {password: !vault "$ANSIBLE_VAULT;1.1;AES256\\n6162"}}]
  rescue:
  always: [{import_tasks: good.yml}]
  module_defaults: {group/redis_ha.sentinel.all: {}}
""",
        "",
        "",
    ),
}


EXAMINER = """
import json, sys
from ansible.plugins import loader
getattr(loader, "init_plugin_loader", list)()
from ansible_collections.redis_ha.sentinel.plugins.plugin_utils._roles.task_files import examine
for line in sys.stdin:
    print(json.dumps(examine(*json.loads(line))), flush=True)
"""


@pytest.fixture(scope="module")
def examine(tmp_path_factory):
    """Calls the function in another process, because Ansible's loader of collections would change this one."""
    with subprocess.Popen(
        [sys.executable, "-c", EXAMINER],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        text=True,
        cwd=tmp_path_factory.mktemp("site"),
    ) as process:

        def call(*arguments):
            print(json.dumps(arguments), file=process.stdin, flush=True)
            return json.loads(process.stdout.readline())

        yield call


@pytest.mark.parametrize("case", FILES)
def test_task_file_is_rejected_only_if_ansible_is_sure_to_fail_on_it(case, examine, tmp_path):
    text, kind, cause = FILES[case]
    for name, content in {"work.yml": text, "broken.yml": PLAYBOOK, "good.yml": "- debug:"}.items():
        (tmp_path / name).write_text(content)
    found = examine({"maintenance_tasks": str(tmp_path / "work.yml")}, "rolling", [])
    said = {"rejected": found["rejected"]["maintenance_tasks"], "warnings": " ".join(found["warnings"])}
    assert {key: cause in it for key, it in said.items() if it} == ({kind: True} if kind else {}), said
    assert "hunter2" not in str(said)


@pytest.mark.parametrize(
    ("role", "has_earlier_tasks", "module", "is_rejected"),
    [
        ("rolling", True, "some.other.module", False),
        ("rolling", True, "ansible.builtin.servce", True),
        ("rolling", True, "with_own: a\n  ansible.builtin.debug", False),
        ("failover", False, "of_the_plays_collections", False),
        ("failover", False, "some.other.module", True),
    ],
)
def test_unknown_module_is_only_a_warning_if_it_may_still_be_found(
    role, has_earlier_tasks, module, is_rejected, examine, tmp_path
):
    (tmp_path / "before.yml").write_text("- debug:")
    (tmp_path / "after.yml").write_text(f"- {module}:")
    options = {"before_tasks": "before.yml" * has_earlier_tasks, "after_tasks": "after.yml"}
    found = examine(options, role, [str(tmp_path)])
    assert (bool(found["rejected"]["after_tasks"]), not found["warnings"]) == (is_rejected, is_rejected)


@pytest.mark.parametrize(
    ("role", "before", "is_rejected"),
    [("rolling", "debug:", True), ("rolling", "include_role: {name: cordon}", False), ("failover", "debug:", False)],
)
def test_notify_may_be_for_an_earlier_role_or_for_the_users_play(role, before, is_rejected, examine, tmp_path):
    (tmp_path / "before.yml").write_text(f"- {before}")
    (tmp_path / "after.yml").write_text("- {debug: {}, notify: Restart}")
    found = examine({"before_tasks": "before.yml", "after_tasks": "after.yml"}, role, [str(tmp_path)])
    assert (bool(found["rejected"]["after_tasks"]), found["warnings"]) == (is_rejected, [])


def test_failure_tasks_are_rejected_only_if_ansible_cannot_load_them(examine, tmp_path):
    (tmp_path / "page.yml").write_text("- import_playbook: other.yml")
    found = examine({"failure_tasks": "page.yml"}, "failover", [str(tmp_path)])
    can_load = Version(__version__).release >= (2, 19)
    said = [found["rejected"]["failure_tasks"], *found["warnings"]]
    assert ["is a playbook" in it for it in said] == ([False, True] if can_load else [True])


@pytest.mark.parametrize(
    ("role", "task", "ours"),
    [
        ("failover", "include_tasks: main.yml", "roles/failover/tasks/main.yml"),
        ("replace_host", "include_vars: main.yml", "roles/replace_host/vars/main.yml"),
        ("rolling", "include_tasks: host.yml", ""),
        ("rolling", "include_tasks: drain.yml", "playbooks/drain.yml"),
        ("rolling", "include_tasks: imports.yml", "roles/rolling/tasks/main.yml"),
        ("rolling", "include_role: {name: report}", "roles/report"),
        ("rolling", "import_tasks: main.yml", ""),
        ("rolling", "include_tasks: steps.yml", ""),
    ],
)
def test_plan_warns_if_a_file_of_the_collection_hides_the_users(role, task, ours, examine, tmp_path):
    for name in ("main", "host", "drain", "steps"):
        (tmp_path / f"{name}.yml").write_text("[]")
    (tmp_path / "roles/report").mkdir(parents=True)
    (tmp_path / "imports.yml").write_text("- import_tasks: main.yml")
    (tmp_path / "work.yml").write_text(f"- {task}")
    playbook = tmp_path if "role" in task else CHECKOUT / "playbooks"
    found = examine({"after_tasks": str(tmp_path / "work.yml")}, role, [str(playbook)])
    assert not found["rejected"]["after_tasks"]
    assert [f"the collection's {CHECKOUT / ours}." in it for it in found["warnings"]] == [True] * bool(ours)
