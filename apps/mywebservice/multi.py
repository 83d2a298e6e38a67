"""Serves requests concurrently from a thread pool."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

import tornado.web

import events

threads = ThreadPoolExecutor(32)


class Health(tornado.web.RequestHandler):
    def get(self):
        self.write("mywebservice, multi-threaded\n")


class Events(tornado.web.RequestHandler):
    async def post(self):
        try:
            self.write(await asyncio.get_running_loop().run_in_executor(threads, events.process, self.request.body))
        except ValueError as error:
            self.set_status(400)
            self.write({"message": str(error)})


class Results(tornado.web.RequestHandler):
    def get(self):
        with events.lock:
            self.write(events.results)


async def serve():
    tornado.web.Application([("/", Health), ("/events", Events), ("/results", Results)]).listen(events.PORT)
    await asyncio.Event().wait()


asyncio.run(serve())
