# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
argument_specs:
  main:
    short_description: Write the report on one failover
    description:
      - Writes what a change ticket carries, on the controller. One HTML file that needs nothing else, and one
        Markdown file.
      - Works in check mode, too. The report on a plan is written as well, for it changes no server.
      - Sets the facts C(report_files), the path of each file by its format, and C(report_headline), what happened in one sentence.
    author:
      - The redis_ha.sentinel authors
    version_added: 0.1.0
    options:
      report_result:
        description:
          - What M(redis_ha.sentinel.failover) returned, failed or not.
          - An empty dictionary says that it was not run, for example because the checks before spoke against it.
        type: dict
        required: true
      report_before:
        description:
          - What M(redis_ha.sentinel.health_check) returned before. Leave it out if nobody asked.
        type: dict
      report_after:
        description:
          - What M(redis_ha.sentinel.health_check) returned after. Leave it out if nobody asked.
        type: dict
      report_drill:
        description:
          - What the role P(redis_ha.sentinel.drill#role) left in C(drill_result). The report is then on that automatic failover. O(report_result) is the
            switchover that gave the master back, and is shown beside it.
        type: dict
      report_master_name:
        description:
          - Name of the master, as Sentinel knows it.
        type: str
        required: true
      report_failure:
        description:
          - What went wrong around the failover, for example the message of a task of your own that spoke against it. Left empty if nothing did.
        type: str
      report_title:
        description:
          - Title of the report, for example the number of the change. If empty, it is made of the master's name.
        type: str
      report_operator:
        description:
          - Who ran it. If empty, it is the user of the automation controller (AWX) who started the job, else the user of the operating system
            who runs Ansible.
        type: str
      report_job:
        description:
          - In which job it ran. If empty, it is the number and the template of the automation controller's job, where there is one.
        type: str
      report_directory:
        description:
          - Folder on the controller for the files. It is made if it does not exist. Relative to the folder in which Ansible was started.
        type: str
        default: ./reports
      report_name:
        description:
          - Name of the files, without an ending. If empty, it is made of the master's name and the time in UTC, and of the host's name if
            O(report_run_once) is false.
          - Whatever is not a letter, a digit, a dot, a dash or an underscore is replaced. An existing file of that name is overwritten.
        type: str
      report_formats:
        description:
          - Which files to write.
        type: list
        elements: str
        choices: [html, markdown]
        default: [html, markdown]
      report_run_once:
        description:
          - Whether to write one report for all hosts of the play. Set it to V(false) where each host stands for a failover of its own.
        type: bool
        default: true
  fleet:
    short_description: Write one report on many deployments
    description:
      - One page for all of them, with a row for each master. The role P(redis_ha.sentinel.fleet#role) writes it.
      - Sets the facts C(report_files) and C(report_headline), as that on one failover, and shows a line for each master.
    author:
      - The redis_ha.sentinel authors
    version_added: 0.1.0
    options:
      report_fleet_entries:
        description:
          - What the deployments exported, the C(fleet_result) of each.
        type: list
        elements: dict
        required: true
      report_fleet_expected:
        description:
          - Names of the deployments that it is about. One without an entry is shown as not begun.
        type: list
        elements: str
      report_title:
        description:
          - Title of the report, for example the number of the change. If empty, a general one.
        type: str
      report_operator:
        description:
          - Who ran it, as for the report on one failover.
        type: str
      report_job:
        description:
          - In which job it ran, as for the report on one failover.
        type: str
      report_directory:
        description:
          - Folder on the controller for the files. It is made if it does not exist.
        type: str
        default: ./reports
      report_name:
        description:
          - Name of the files, without an ending. If empty, C(fleet) and the time in UTC.
        type: str
      report_formats:
        description:
          - Which files to write.
        type: list
        elements: str
        choices: [html, markdown]
        default: [html, markdown]
