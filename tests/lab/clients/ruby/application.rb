# frozen_string_literal: true

# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The application for the libraries of Ruby. lab.clients describes its arguments and its output.

DRIVER, SERVERS, MASTER_NAME, GO_FILE, FIRST, *LANES = ARGV
POP_S = 2
REST_S = 0.05

DRIVER == 'sidekiq' ? require_relative('job') : require('redis')

def connect
  sentinels = SERVERS.split(',').map { |it| { host: it.split(':')[0], port: Integer(it.split(':')[1]) } }
  master = Redis::VERSION.start_with?('4.') ? { url: "redis://#{MASTER_NAME}" } : { name: MASTER_NAME }
  Redis.new(sentinels: sentinels, role: :master, **master)
end

def now_ms
  Time.now.to_f * 1000
end

# Returns what is to be printed of the call, or nil.
def once(client, call, key, number, writes)
  push = ->(batch) { writes.times { |part| batch.rpush(key, "#{number}.#{part}") } }
  case call
  when 'single' then push.call(client)
  when 'pipeline' then client.pipelined(&push)
  when 'transaction' then client.multi(&push)
  when 'enqueue' then Job.set(queue: key).perform_async(key, "#{number}.0", writes)
  else return client.blpop(key, timeout: POP_S)&.then { |_key, element| "got\t#{element}" }
  end
  'ok'
end

def run(call, pause_ms, writes, _client, key)
  client = connect unless call == 'enqueue'
  pops = call == 'pop'
  wait_s = -> { (Integer(pause_ms) - (now_ms % Integer(pause_ms))) / 1000 }
  (Integer(FIRST)..).each do |number|
    sleep([REST_S, wait_s.call].max) until pops || File.exist?(GO_FILE)
    began_ms = now_ms
    record = ->(label, said) { $stdout.syswrite("#{label}\t#{number}\t#{began_ms}\t#{now_ms}\t#{said}\n") }
    begin
      once(client, call, key, number, Integer(writes))&.then { |said| record.call(key, said) }
      next if pops
    rescue StandardError => e
      record.call(pops ? "#{key}!" : key, "error\t#{e.class}: #{e.message.split.join(' ')}")
    end
    sleep(wait_s.call)
  end
end

Thread.abort_on_exception = true
LANES.map { |lane| Thread.new { run(*lane.split(':')) } }.each(&:join)
