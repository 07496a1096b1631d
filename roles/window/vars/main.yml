# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

---
__window_review: "{{ __window | redis_ha.sentinel.decide('approval', __window_confirmed) }}"
# A role that makes changes before the confirmation prompt describes them in __window_changes_so_far.
__window_so_far: "{{ __window_changes_so_far | default('Nothing was changed.', true) }}"
