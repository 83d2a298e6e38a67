# The demo app's nginx, with the official image's port, paths and stop signal.
# Its page shows the container's host name, to distinguish the tasks.
FROM debian:trixie-slim

RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends nginx-light \
 && apt-get clean && rm -rf /var/lib/apt/lists/* \
 && ln -sf /dev/stdout /var/log/nginx/access.log \
 && ln -sf /dev/stderr /var/log/nginx/error.log

COPY default.conf /etc/nginx/sites-enabled/default
COPY index.html /usr/share/nginx/html/index.html
EXPOSE 80
STOPSIGNAL SIGQUIT
CMD ["nginx", "-g", "daemon off;"]
