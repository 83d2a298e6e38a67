# PostgreSQL with PostGIS, from Debian's packages. Mount its data volume at /var/lib/postgresql/data.
#
#   POSTGRES_PASSWORD   the network password of the user postgres; a change applies at the next start. Default: a random
#                       one. Root can read the current password in /var/lib/postgresql/data/password
#
# Debian 13 has PostgreSQL 17, which cannot open the data of version 15.
FROM debian:bookworm-slim
# The package links its manual pages into folders that slim images lack.
RUN mkdir -p /usr/share/man/man1 /usr/share/man/man7 && apt-get update \
 && mkdir -p /etc/postgresql-common && echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.conf \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      postgresql-15 postgresql-15-postgis-3 postgresql-15-postgis-3-scripts \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY start-database /usr/local/sbin/start-database
ENV PATH=/usr/lib/postgresql/15/bin:$PATH PGDATA=/var/lib/postgresql/data/pgdata
EXPOSE 5432
# Fast shutdown: closes sessions without losing committed data.
STOPSIGNAL SIGINT
CMD ["/usr/local/sbin/start-database"]
