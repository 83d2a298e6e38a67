description: A REST service that counts words
# Most slaves do not offer app.json's host port.
definitions: [multi-threaded.json]
