# A small REST service, single-threaded with Bottle (single.py) or multi-threaded with Tornado (multi.py).
# The optional argument is the port; the default is 16666.
FROM debian:trixie-slim
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends python3 \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
RUN apt-get update -qq \
 && apt-get install -y -qq --no-install-recommends python3-bottle python3-tornado \
 && apt-get clean && rm -rf /var/lib/apt/lists/* /usr/share/man/*
COPY *.py /opt/mywebservice/
ENV PYTHONUNBUFFERED=1
WORKDIR /opt/mywebservice
EXPOSE 16666
USER nobody
CMD ["python3", "single.py"]
