# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

"""The read-only scripts that make a fingerprint of each key on the server, and how two fingerprints are compared.

``DUMP`` is not canonical, and ``DEBUG DIGEST`` blocks and is usually off. With scripts no value leaves its server, and
the network does not limit the speed. Each call does a few milliseconds of work, so a large key takes many calls.

The first argument of each script is the database. Names of keys travel as one text: separated by blanks, each behind a
``k`` because it may be empty, and with other bytes than printable ASCII as ``%xx``.

Pure. This module is private to the collection redis_ha.sentinel.
"""

from __future__ import annotations

ABSENT = "-"
UNREADABLE = "?"
OPAQUE = "~"
"""Prefix of the fingerprint of a key whose type comes from a Redis module.

It hashes the ``DUMP``, which may differ for equal values.
"""

_SHARED_LUA_PRELUDE = """
local call, sha1, format = redis.call, redis.sha1hex, string.format
if ARGV[1] ~= '0' then call('SELECT', ARGV[1]) end
local function unescape(hex) return string.char(tonumber(hex, 16)) end
local function key_of(name) return (name:sub(2):gsub('%%(%x%x)', unescape)) end
local function now_ms()
  local time = call('TIME')
  return time[1] * 1000 + math.floor(time[2] / 1000)
end
"""

SCAN = (
    _SHARED_LUA_PRELUDE
    + """
local function escape(byte) return format('%%%02x', byte:byte()) end
local cursor, names = unpack(call('SCAN', ARGV[2], 'COUNT', 400))
for index, key in ipairs(names) do names[index] = 'k' .. key:gsub('[^&-~]', escape) end
return {cursor, table.concat(names, ' '), format('%.0f', now_ms())}
"""
)
"""Lua script for one ``SCAN`` step. Takes a cursor; returns the next cursor, key names, and the server's time in ms."""

MISSING = (
    _SHARED_LUA_PRELUDE
    + """
local missing, lifetime_ms = {}, tonumber(ARGV[3])
for name in ARGV[2]:gmatch('%S+') do
  local left_ms = call('PTTL', key_of(name))
  if left_ms ~= -1 and left_ms < lifetime_ms then missing[#missing + 1] = name end
end
return {table.concat(missing, ' ')}
"""
)
"""Lua script that takes key names and a time in ms, and returns the keys that are absent or expire within that time."""

FINGERPRINTS = (
    _SHARED_LUA_PRELUDE
    + """
local horizon_ms, has_expiretime, has_field_expiry = tonumber(ARGV[4]), ARGV[5] == '1', ARGV[6] == '1'
local PIECE_BYTES, PIECE_ELEMENTS, MOST_ELEMENT_BYTES = 65536, 200, 4194304
local work_left = 1000

local function hash(text)
  work_left = work_left - 1 - #text / 512
  return sha1(text)
end

local function framed(text) return #text .. ':' .. text end

local function framed_all(texts)
  for index, text in ipairs(texts) do texts[index] = framed(text) end
  return table.concat(texts)
end

local function append(state, text) state.digest = hash(state.digest .. text) end

-- Hashes and sets come in another order on each server, so the hashes of their elements are summed.
local function add(state, text)
  local hex = hash(text)
  for word = 1, 4 do state[word] = ((state[word] or 0) + tonumber(hex:sub(8 * word - 7, 8 * word), 16)) % 4294967296 end
  state.position = state.position + 1
end

local function scan(command, key, state)
  local cursor, elements = unpack(call(command, key, state.cursor or '0', 'COUNT', state.count))
  state.cursor = cursor
  return elements
end

-- A scan may return an element twice, which spoils the sum.
local function end_scan(state)
  if state.cursor ~= '0' then return false end
  state.digest = state.position == state.length and sha1(state.kind .. table.concat(state, ' ')) or '?'
  return true
end

local function advance(state)
  state.position = state.position + state.count
  return state.position >= state.length
end

local function field(row, name)
  for index = 1, #row, 2 do
    if row[index] == name then return row[index + 1] end
  end
end

-- Redis 6.0 has no exclusive ranges, so each piece begins with the last entry of the one before.
local function append_entries(state, entries, describe)
  for _, entry in ipairs(entries) do
    if entry[1] ~= state.cursor then append(state, framed(entry[1]) .. describe(entry[2])) end
  end
  state.cursor = #entries > state.count and entries[#entries][1] or nil
  if not state.cursor then state.position = state.position + 1 end
end

-- Each of these reads one piece of a key, and returns whether that was the last.
local read = {}

function read.string(key, state)
  local piece = call('GETRANGE', key, state.position, state.position + PIECE_BYTES - 1)
  append(state, piece)
  state.position = state.position + PIECE_BYTES
  return #piece < PIECE_BYTES
end

function read.list(key, state)
  for _, element in ipairs(call('LRANGE', key, state.position, state.position + state.count - 1)) do \
append(state, element) end
  return advance(state)
end

function read.zset(key, state)
  local row = call('ZRANGE', key, state.position, state.position + state.count - 1, 'WITHSCORES')
  -- Versions and encodings spell a score differently.
  for index = 1, #row, 2 do append(state, format('%.17g ', row[index + 1] + 0) .. row[index]) end
  return advance(state)
end

function read.set(key, state)
  for _, member in ipairs(scan('SSCAN', key, state)) do add(state, member) end
  return end_scan(state)
end

function read.hash(key, state)
  local row = scan('HSCAN', key, state)
  for index = 1, #row, 2 do
    local expiry_ms = has_field_expiry and call('HPEXPIRETIME', key, 'FIELDS', 1, row[index])[1] or -1
    add(state, format('%.0f ', expiry_ms) .. framed(row[index]) .. row[index + 1])
  end
  return end_scan(state)
end

-- Position 0 is the entries, and each further one a consumer group with its pending entries.
function read.stream(key, state)
  local from = state.cursor or '-'
  if state.position == 0 then
    append_entries(state, call('XRANGE', key, from, '+', 'COUNT', state.count + 1), framed_all)
    return false
  end
  local groups = call('XINFO', 'GROUPS', key)
  local group = groups[state.position]
  work_left = work_left - #groups
  if not group then
    append(state, field(call('XINFO', 'STREAM', key), 'last-generated-id'))
    return true
  end
  if not state.cursor then append(state, framed(field(group, 'name')) .. field(group, 'last-delivered-id')) end
  append_entries(state, call('XPENDING', key, field(group, 'name'), from, '+', state.count + 1), framed)
  return false
end

local function read_dump(key, state)
  -- The last ten bytes are the version of the format and a checksum.
  state.digest = '~' .. hash(call('DUMP', key):sub(1, -11))
  return true
end

local LENGTH = {list = 'LLEN', zset = 'ZCARD', set = 'SCARD', hash = 'HLEN', stream = 'XLEN'}

local function begin(key, kind)
  local state = {kind = kind, digest = kind, position = 0}
  if kind ~= 'string' then
    state.length = LENGTH[kind] and call(LENGTH[kind], key) or 1
    local element_bytes = call('MEMORY', 'USAGE', key, 'SAMPLES', PIECE_ELEMENTS) / math.max(1, state.length)
    if element_bytes > MOST_ELEMENT_BYTES then return nil end
    state.count = math.min(PIECE_ELEMENTS, math.ceil(PIECE_BYTES / element_bytes))
  end
  return state
end

local function expiry_of(key)
  if has_expiretime then return call('PEXPIRETIME', key) end
  local left_ms = call('PTTL', key)
  return left_ms < 0 and left_ms or now_ms() + left_ms
end

-- Returns the fingerprint, or nil and the state from which the next call goes on.
local function fingerprint(key, state)
  local expiry_ms = expiry_of(key)
  if expiry_ms ~= -1 and expiry_ms < horizon_ms then return '-' end
  local kind = call('TYPE', key).ok
  state = state or begin(key, kind)
  if not state or state.kind ~= kind then return '?' end
  while work_left > 0 do
    work_left = work_left - 1
    if (read[kind] or read_dump)(key, state) then
      return expiry_ms == -1 and state.digest or format('%s@%.0f', state.digest, expiry_ms)
    end
  end
  return nil, state
end

-- Some builds have no cjson.
local function encode(state)
  local words = {}
  for name, value in pairs(state) do words[#words + 1] = name .. (type(value) == 'number' and '#' or '=') .. value end
  return table.concat(words, ' ')
end

local function decode(text)
  local state = {}
  for name, sign, value in text:gmatch('(%w+)([#=])(%S+)') do \
state[tonumber(name) or name] = sign == '#' and tonumber(value) or value end
  return state
end

local found, state = {}, ARGV[3] ~= '' and decode(ARGV[3]) or nil
for name in ARGV[2]:gmatch('%S+') do
  found[#found + 1], state = fingerprint(key_of(name), state)
  if state then break end
end
return {table.concat(found, ' '), state and encode(state) or ''}
"""
)
"""Lua script that hashes the values of keys, and stops after a fixed amount of work.

It takes key names, the state from which to resume the first key (or nothing), a time before which an expiring key
counts as absent, and two flags: the node has ``PEXPIRETIME``; hash fields have TTLs. It returns ``DIGEST[@EXPIRY_MS]``
for each finished key, and the state from which to resume the next.
"""


def verdict(here: str, there: str, tolerance_ms: int) -> str:
    """Compare one key on two nodes, and return "same", "different", "only_here", "only_there" or "unknown".

    ``here`` and ``there`` are the key's fingerprints on the two nodes: a digest of the value, and the expiry time.
    Expiry times may differ by ``tolerance_ms``. Return an empty string if neither node has the key.
    """
    if ABSENT in (here, there):
        if here == there:
            return ""
        return "only_there" if here == ABSENT else "only_here"
    digest, _at, expiry_ms = here.partition("@")
    other_digest, _at, other_expiry_ms = there.partition("@")
    if abs(int(expiry_ms or 0) - int(other_expiry_ms or 0)) > tolerance_ms:
        return "different"
    if UNREADABLE in (digest, other_digest):
        return "unknown"
    if digest == other_digest:
        return "same"
    return "unknown" if digest.startswith(OPAQUE) and other_digest.startswith(OPAQUE) else "different"
