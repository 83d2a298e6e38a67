// The subset of HTTP that executors need: complete messages and chunked streams.
#pragma once
#include <map>
#include <memory>
#include <string>

#include "socket.hpp"

namespace http {

struct Message {
  std::string first;                           // "GET /path HTTP/1.1" or "HTTP/1.1 200 OK"
  std::map<std::string, std::string> headers;  // names in lower case
  std::string body;

  /** A response's status code; 0 when there was no response. */
  int status() const;
  /** A request's path. */
  std::string path() const;
  std::string header(const std::string& name) const;
};

struct Request {
  std::string method, path;
  std::map<std::string, std::string> headers;
  std::string body;
};

class Connection {
 public:
  explicit Connection(std::unique_ptr<Socket> socket) : socket(std::move(socket)) {}

  bool send(const Request& request);
  bool send(const std::string& text) { return socket->write(text.data(), text.size()); }

  /** Reads the first line and the headers. @returns false when the connection closes early or the data is not HTTP */
  bool readHeaders(Message& message);
  /** @returns false when the body is truncated or larger than 64 MB */
  bool readBody(Message& message);
  /** Reads the next chunk, which is empty at the end of the body. @returns false when the connection closes early */
  bool readChunk(std::string& chunk);

  /** Reads up to `size` raw bytes, for upgraded connections. @returns 0 at the end of the stream */
  size_t read(char* to, size_t size);

 private:
  bool fill();
  bool readLine(std::string& line);
  bool readExactly(size_t size, std::string& to);

  std::unique_ptr<Socket> socket;
  std::string buffer;
};

/** Sends one request and closes the connection. @returns the response, with status 0 on failure */
Message roundTrip(std::unique_ptr<Socket> socket, const Request& request);

}  // namespace http
