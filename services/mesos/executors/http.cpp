#include "http.hpp"

#include <algorithm>
#include <cstdlib>

namespace http {

static constexpr size_t MAX_LINE = 64 << 10;
static constexpr size_t MAX_HEADERS = 200;
static constexpr size_t MAX_BODY = 64 << 20;

int Message::status() const {
  return first.compare(0, 5, "HTTP/") == 0 && first.size() > 12 ? std::atoi(first.c_str() + 9) : 0;
}

std::string Message::path() const {
  size_t from = std::min(first.find(' '), first.size() - 1) + 1;
  return first.substr(from, first.find(' ', from) - from);
}

std::string Message::header(const std::string& name) const {
  auto found = headers.find(name);
  return found == headers.end() ? "" : found->second;
}

bool Connection::fill() {
  char block[16384];
  size_t got = socket->read(block, sizeof block);
  buffer.append(block, got);
  return got > 0;
}

bool Connection::readLine(std::string& line) {
  size_t end;
  while ((end = buffer.find("\r\n")) == buffer.npos)
    if (buffer.size() > MAX_LINE || !fill()) return false;
  line = buffer.substr(0, end);
  buffer.erase(0, end + 2);
  return true;
}

bool Connection::readExactly(size_t size, std::string& to) {
  if (size > MAX_BODY || to.size() + size > MAX_BODY) return false;
  while (buffer.size() < size)
    if (!fill()) return false;
  to.append(buffer, 0, size);
  buffer.erase(0, size);
  return true;
}

size_t Connection::read(char* to, size_t size) {
  if (buffer.empty()) return socket->read(to, size);
  size_t got = buffer.copy(to, size);
  buffer.erase(0, got);
  return got;
}

bool Connection::send(const Request& request) {
  std::string text = request.method + " " + request.path + " HTTP/1.1\r\n";
  if (!request.headers.count("Host")) text += "Host: localhost\r\n";
  for (auto& [name, value] : request.headers) text += name + ": " + value + "\r\n";
  return send(text + "Content-Length: " + std::to_string(request.body.size()) + "\r\n\r\n" + request.body);
}

bool Connection::readHeaders(Message& message) {
  if (!readLine(message.first)) return false;
  for (std::string line; readLine(line);) {
    if (line.empty()) return true;
    size_t colon = line.find(':');
    if (colon == line.npos || message.headers.size() >= MAX_HEADERS) return false;
    std::string name = line.substr(0, colon);
    std::transform(name.begin(), name.end(), name.begin(), [](unsigned char character) { return std::tolower(character); });
    size_t from = line.find_first_not_of(' ', colon + 1);
    message.headers[name] = from == line.npos ? "" : line.substr(from);
  }
  return false;
}

bool Connection::readChunk(std::string& chunk) {
  std::string size, end;
  chunk.clear();
  return readLine(size) && readExactly(std::strtoull(size.c_str(), nullptr, 16), chunk) && readLine(end);
}

bool Connection::readBody(Message& message) {
  if (message.header("transfer-encoding") == "chunked") {
    for (std::string chunk; readChunk(chunk) && message.body.size() < MAX_BODY; message.body += chunk)
      if (chunk.empty()) return true;
    return false;
  }
  if (message.headers.count("content-length"))
    return readExactly(std::strtoull(message.header("content-length").c_str(), nullptr, 10), message.body);
  // A response without a length ends when the connection closes. A request without one has no body.
  if (message.status() == 0 || message.status() == 204 || message.status() == 304) return true;
  while (buffer.size() < MAX_BODY && fill()) {
  }
  message.body.swap(buffer);
  return true;
}

Message roundTrip(std::unique_ptr<Socket> socket, const Request& request) {
  if (!socket) return {};
  Connection connection(std::move(socket));
  Message response;
  Request once = request;
  once.headers["Connection"] = "close";
  return connection.send(once) && connection.readHeaders(response) && connection.readBody(response) ? response : Message();
}

}  // namespace http
