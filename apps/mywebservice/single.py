"""Serves one request at a time."""

import bottle

import events


@bottle.get("/")
def health():
    return "mywebservice, single-threaded\n"


@bottle.post("/events")
def process():
    try:
        return events.process(bottle.request.body.read())
    except ValueError as error:
        return bottle.HTTPResponse({"message": str(error)}, 400)


@bottle.get("/results")
def results():
    return events.results


bottle.run(host="0.0.0.0", port=events.PORT)
