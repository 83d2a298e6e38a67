// As much HTTP as executors need: whole messages, and streams of chunks.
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

  /** Of an answer; 0 when there was none. */
  int status() const;
  /** Of a request. */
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

  /** Reads up to the body. @returns false when the connection ended before, or when it is no HTTP */
  bool readHead(Message& message);
  /** @returns false when the body is cut off or larger than 64 MB */
  bool readBody(Message& message);
  /** The next part of a body in chunks, empty after the last. @returns false when the connection ended before */
  bool readChunk(std::string& chunk);

  /** What comes next, past HTTP: as much as is there, at most `size`. @returns 0 at the end */
  size_t read(char* to, size_t size);

 private:
  bool fill();
  bool readLine(std::string& line);
  bool readExactly(size_t size, std::string& to);

  std::unique_ptr<Socket> socket;
  std::string buffer;
};

/** Asks over a connection of its own. @returns the whole answer; its status is 0 when there is none */
Message ask(std::unique_ptr<Socket> socket, const Request& request);

}  // namespace http
