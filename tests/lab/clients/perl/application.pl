# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The application for Perl's Redis, with one lane. lab.clients describes its arguments and its output.

use strict;
use warnings;
use JSON::PP;
use List::Util qw(max);
use Redis;
use Time::HiRes qw(sleep time);

my (undef, $servers, $name, $go_file, $first, $lane) = @ARGV;
my ($call, $pause_ms, $writes, undef, $key) = split /:/, $lane;
my $settings = decode_json($ENV{LAB_SETTINGS});
my $pops = $call eq 'pop';
my ($POP_S, $REST_S) = (2, 0.05);
my $client;

sub now_ms { return int(time * 1000) }
sub wait_s { return ($pause_ms - now_ms() % $pause_ms) / 1000 }

# Returns what is to be printed of the call, or nothing.
sub once {
    my ($number) = @_;
    $client //= Redis->new(sentinels => [split /,/, $servers], service => $name);
    if ($pops) {
        my (undef, $element) = $client->blpop($key, $POP_S);
        return defined $element ? "got\t$element" : '';
    }
    my @elements = map { "$number.$_" } 0 .. $writes - 1;
    if ($call eq 'pipeline') {
        my $error;
        $client->rpush($key, $_, sub { $error //= $_[1] }) for @elements;
        $client->wait_all_responses;
        die $error if defined $error;
        return 'ok';
    }
    $client->multi if $call eq 'transaction';
    $client->rpush($key, $_) for @elements;
    $client->exec if $call eq 'transaction';
    return 'ok';
}

$SIG{PIPE} = 'IGNORE';
for (my $number = $first; ; $number++) {
    sleep(max($REST_S, wait_s())) until $pops || -e $go_file;
    my $began_ms = now_ms();
    my $said = eval { once($number) };
    my $failed = !defined $said;
    if ($failed) {
        $said = "error\t" . join(' ', split ' ', $@);
        undef $client if $settings->{new_client};
    }
    syswrite STDOUT, join("\t", $pops && $failed ? "$key!" : $key, $number, $began_ms, now_ms(), "$said\n") if $said;
    sleep(wait_s()) if !$pops || $failed;
}
