---
bugfixes:
  - >-
    rolling - a resumed run repeats a finished host if you have corrected a file whose name has a variable, such as
    ``src: "{{ item }}"``, or a role that another role includes or depends on. That host used to keep the wrong file.
