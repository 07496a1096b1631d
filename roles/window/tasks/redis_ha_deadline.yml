# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
# For a role whose module has no deadline of its own. Both times are in UTC and have the same form.
- name: Fail if the deadline has passed
  redis_ha.sentinel.say:
    failure: "It is past not_after ({{ __window_not_after }}). Nothing was changed."
    error: too_late
  when:
    - __window_not_after | length > 0
    - now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ') > __window_not_after
