#!/bin/sh
exec /usr/local/bin/node --optimize-for-size --max-old-space-size=128 /usr/local/lib/drover/mesos-dns.cjs "$@"
