# A small PostgreSQL. An emulated slave cannot pull the example PostGIS in the five minutes that a task has to start.
FROM debian:trixie-slim
RUN mkdir -p /usr/share/man/man1 /usr/share/man/man7 /etc/postgresql-common && apt-get update \
 && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.conf \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql-17 \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/doc /usr/share/i18n /usr/share/locale /usr/share/man /usr/share/perl \
      /usr/lib/*/libLLVM* /usr/lib/*/libz3* /usr/lib/*/libperl* /usr/lib/*/perl /usr/lib/postgresql/17/lib/bitcode
ENV PATH=/usr/lib/postgresql/17/bin:$PATH PGDATA=/var/lib/postgresql/data/pgdata
STOPSIGNAL SIGINT
CMD chown postgres /var/lib/postgresql/data && exec setpriv --reuid=postgres --regid=postgres --init-groups \
      sh -ec '[ -e $PGDATA ] || initdb --no-sync --no-locale; exec postgres -c jit=off -h 0.0.0.0'
