# apache2 with its sites and their files mounted at /etc/apache2/sites-enabled and /srv.
FROM debian:trixie-slim
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends apache2 \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/* /var/www/html \
 && a2dissite -q 000-default
# The default virtual host. It serves the health check, so the farm is healthy before it has any site.
COPY unknown-host.conf /etc/apache2/conf-enabled/unknown-host.conf
COPY healthy.txt /usr/share/drover/healthy.txt
# Graceful stop: running requests finish.
STOPSIGNAL SIGWINCH
EXPOSE 80
CMD ["/usr/sbin/apache2ctl", "-D", "FOREGROUND"]
