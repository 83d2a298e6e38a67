# Runs a Ruby web app from a git repository that has a config.ru, with Sinatra and Puma from Debian's packages.
#
#   GIT_URL      https://, http://, git:// or ssh://; default: a repository inside the image, with the example
#   GIT_BRANCH   default: main
FROM debian:trixie-slim
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends ca-certificates git puma ruby-sinatra \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY start-app /usr/local/bin/
COPY example /usr/share/example
RUN cd /usr/share/example && git init --quiet -b main && git add . \
 && git -c user.name=drover -c user.email=drover@localhost commit --quiet -m "An example"
ENV GIT_URL=file:///usr/share/example GIT_BRANCH=main RACK_ENV=production
WORKDIR /srv
EXPOSE 80
CMD ["start-app"]
