# frozen_string_literal: true

# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Sidekiq, set up for Sentinel as its manual shows, and the job that it runs.

require 'sidekiq'

sentinels = ENV.fetch('LAB_SENTINELS').split(',').map { |it| { host: it.split(':')[0], port: Integer(it.split(':')[1]) } }
redis = { name: ENV.fetch('LAB_MASTER_NAME'), sentinels: sentinels, role: :master }
Sidekiq.configure_server { |config| config.redis = redis }
Sidekiq.configure_client { |config| config.redis = redis }

# Records that it has run, in a file.
class Job
  include Sidekiq::Job

  def perform(queue, element, takes_ms)
    now_ms = Time.now.to_f * 1000
    File.write(ENV.fetch('LAB_RECORDS'), "#{queue}\t0\t#{now_ms}\t#{now_ms}\tgot\t#{element}\n", mode: 'a')
    # Sidekiq runs five jobs at once.
    sleep(5 * takes_ms / 1000.0)
  end
end
